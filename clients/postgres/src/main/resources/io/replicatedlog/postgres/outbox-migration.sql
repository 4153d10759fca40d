    ALTER TABLE ${table_state} ADD IF NOT EXISTS last_entry text NOT NULL DEFAULT '';
    ALTER TABLE ${table_state} ADD IF NOT EXISTS pinned_to text NOT NULL DEFAULT '';
    ALTER TABLE ${table_state} ADD IF NOT EXISTS keep text NOT NULL DEFAULT '';
    ALTER TABLE ${table_state} ALTER keep SET DEFAULT '7d';
