-- Lists the tables, views, columns and functions of the schema "public", one fact a line. Only triggers call the functions that it omits.
WITH relations AS (
    SELECT oid, relname, relkind FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'v')
), functions AS (
    SELECT * FROM pg_proc WHERE pronamespace = 'public'::regnamespace AND prorettype <> 'trigger'::regtype
), facts (line) AS (
    SELECT format('%s %s', CASE relkind WHEN 'r' THEN 'table' ELSE 'view' END, relname) FROM relations
    UNION ALL
    SELECT format('column %s.%s %s', relname, attname, format_type(atttypid, atttypmod))
    FROM relations JOIN pg_attribute ON attrelid = oid WHERE attnum > 0 AND NOT attisdropped
    UNION ALL
    SELECT format('function %s returns %s', proname, pg_get_function_result(oid)) FROM functions
    UNION ALL
    SELECT format('parameter %s %s %s %s', proname, place, proargnames[place], proargtypes[place - 1]::regtype)
    FROM functions, generate_series(1, pronargs) AS place
    UNION ALL
    SELECT format('function %s accepts %s arguments', proname, number)
    FROM functions, generate_series(pronargs::integer - pronargdefaults, pronargs) AS number
)
SELECT line FROM facts ORDER BY line COLLATE "C"
