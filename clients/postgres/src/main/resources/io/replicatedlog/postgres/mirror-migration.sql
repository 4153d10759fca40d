    ALTER TABLE ${table_state} ADD IF NOT EXISTS last_entry text NOT NULL DEFAULT '';
