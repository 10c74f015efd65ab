package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.internal.dialects.FenceQueue;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The SQL of protected tables. Each script is one statement, so it is atomic. It resolves its names
 * when it runs, so it can be generated without a connection.
 *
 * <p>Source: PostgreSQL's "Overview of Trigger Behavior" and "Writing SECURITY DEFINER Functions
 * Safely".
 *
 * <p>The catalog is the only record of the protection, so a dump contains it. A shard names its
 * scope so that the lookup uses the primary key. Event triggers could cover the tables that are
 * created later, but require a superuser.
 */
final class ProtectionSql {
  /** Ends the trigger argument that stands for every shard of a group. */
  static final String SHARDS = "/shard/";

  /** Ends the trigger argument that stands for every key of a lock group. */
  static final String LOCKS = "/lock/";

  /** Ends the trigger argument that stands for every slot of an application's queue. */
  static final String SLOTS = "queue/member/";

  /**
   * The trigger's function. Its arguments are the permitted scopes. It checks on every call,
   * because a rollback to a savepoint releases the lock. A repair must work without the fence, so
   * the bypass comes first.
   */
  private static final String FUNCTION =
      """
      DECLARE
        offered text := current_setting('incumbent.grant_id', true);
        named text := current_setting('incumbent.scope', true);
        permitted text;
        is_permitted boolean := false;
        subject text;
        cascades text;
      BEGIN
        IF current_setting('incumbent.bypass', true) IN ('on', 'true') THEN
          RETURN CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
        END IF;
        FOREACH permitted IN ARRAY TG_ARGV LOOP
          IF right(permitted, 7) = '/shard/' THEN
            CONTINUE WHEN rtrim(named, '0123456789') IS DISTINCT FROM permitted;
            permitted := named;
          END IF;
          PERFORM {queue} FROM {fence} AS fence
            WHERE fence.scope = permitted AND fence.grant_id = offered AND offered <> '' FOR SHARE;
          IF FOUND THEN
            RETURN CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
          END IF;
          is_permitted := is_permitted OR coalesce(named, '') IN ('', permitted);
        END LOOP;
        SELECT format('%s on %I.%I is allowed only for the leader of %s', TG_OP, TG_TABLE_SCHEMA,
                 TG_TABLE_NAME, string_agg(quote_literal(coalesce(fence.election,
                   regexp_replace(argument, '/shard/$', '/shard/N'))), ' or ' ORDER BY argument))
          INTO subject
          FROM unnest(TG_ARGV) AS argument LEFT JOIN {fence} AS fence ON fence.scope = argument;
        SELECT 'This may be the cascade of foreign key ' || string_agg(format('%I to %s', conname,
                 confrelid::regclass), ' or ' ORDER BY conname) || ', which is checked even if it'
                 ' finds no row. Change that table as a permitted leader, or give the key NO ACTION. '
          INTO cascades FROM pg_constraint
         WHERE conrelid = TG_RELID AND pg_trigger_depth() > 1 AND TG_OP <> 'INSERT'
           AND (confdeltype IN ('c', 'n', 'd') OR confupdtype IN ('c', 'n', 'd'));
        IF coalesce(offered, '') = '' THEN
          RAISE '%, and this transaction has no grant', subject USING ERRCODE = 'IN001',
            HINT = coalesce(cascades, '') || 'The write probably ran on another thread or data source than the leader''s, or'
              ' in a script without incumbent run --pgoptions. In a migration or a repair, first'
              ' run SET LOCAL incumbent.bypass = on.';
        ELSIF is_permitted THEN
          RAISE '%, and this transaction''s grant is stale', subject USING ERRCODE = 'IN002',
            HINT = 'A successor has claimed the fence, or this leader did not claim it. Stop the work.';
        END IF;
        RAISE '%, and this transaction''s scope is %', subject, quote_nullable(nullif(named, ''))
          USING ERRCODE = 'IN003', HINT = coalesce(cascades, '') || 'Set incumbent.scope to the scope'
            ' that this leader claimed, or permit its election with incumbent fence protect.';
      END
      """;

  /**
   * The function of tables that permit a lock group. Installed triggers call it by its own name, so
   * that a saved script that replaces {@link #FUNCTION} leaves them working.
   */
  private static final String LOCKS_FUNCTION =
      FUNCTION
          .replace("right(permitted, 7) = '/shard/'", "permitted LIKE ANY ('{%/shard/,%/lock/}')")
          .replace("'/shard/$', '/shard/N'", "'(?<=/shard/|/lock/)$', 'N'");

  /** The function of tables that permit a queue, with its own name for the same reason. */
  private static final String QUEUE_FUNCTION =
      LOCKS_FUNCTION
          .replace("%/lock/}", "%/lock/,%" + SLOTS + "}")
          .replace("|/lock/)", "|/lock/|" + SLOTS + ")");

  /** The format arguments are the table's name, further declarations, and the statements. */
  private static final String SCRIPT =
      """
      DO $incumbent$
      DECLARE
        table_name text := %s;
        target regclass := pg_catalog.to_regclass(table_name);
        old_path text := pg_catalog.current_setting('search_path');
        family regclass[];
        item record;
      %sBEGIN
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
        IF NOT EXISTS (SELECT FROM pg_class WHERE oid = target AND relkind IN ('r', 'p')) THEN
          RAISE '%% is not a table. Check its schema, and quote upper case as in SQL.', table_name
            USING ERRCODE = 'undefined_table';
        ELSIF EXISTS (SELECT FROM pg_inherits JOIN pg_trigger ON tgrelid = inhparent
            WHERE inhrelid = target AND tgname IN ('incumbent_protect', 'incumbent_protect_row')) THEN
          RAISE '%% is a partition or child of a protected table. Name that table instead.', target
            USING ERRCODE = 'wrong_object_type';
        END IF;
        PERFORM pg_advisory_xact_lock(hashtext('incumbent_protect'));
        family := ARRAY(WITH RECURSIVE tree(member) AS (SELECT target::oid
          UNION SELECT inhrelid FROM pg_inherits, tree WHERE inhparent = member) TABLE tree);
      %s  PERFORM set_config('search_path', old_path, true);
      END
      $incumbent$;
      """;

  private static final String DECLARATIONS =
      """
        fence regclass := pg_catalog.to_regclass(%s);
        scopes text[] := ARRAY[%s];
        events text[] := ARRAY[%s];
        guard text;
        body text := $function$
      %s$function$;
      """;

  /**
   * A statement trigger fires only for the table that the statement names, so every partition and
   * child table has one. Row triggers cover writes through a parent, and partitions that are
   * created later. A trigger that is already correct is left alone, because a change locks the
   * table. So is a working function of an earlier version that belongs to another role.
   */
  private static final String PROTECT =
      """
        IF fence IS NULL THEN
          RAISE 'The table incumbent_fence does not exist. Create the fence first, or name its schema.'
            USING ERRCODE = 'object_not_in_prerequisite_state',
              HINT = 'incumbent schema jdbc:postgresql: --fence prints its SQL.';
        ELSIF (SELECT relname IN ('incumbent_fence', 'incumbent_election', 'incumbent_coordinator',
            'incumbent_job', 'incumbent_queue') FROM pg_class WHERE oid = target) THEN
          RAISE '% is one of Incumbent''s own tables, which every candidate must write.', target
            USING ERRCODE = 'wrong_object_type';
        END IF;
        SELECT relnamespace::regnamespace || '.{function}' INTO guard
          FROM pg_class WHERE oid = fence;
        body := replace(body, '{fence}', fence::text);
        IF NOT EXISTS (SELECT FROM pg_proc WHERE oid = to_regprocedure(guard || '()') AND (prosrc = body
            OR NOT pg_has_role(proowner, 'USAGE') AND strpos(prosrc, ' ' || fence || ' ') > 0
              AND strpos(prosrc, 'pg_advisory_xact_lock_shared') > 0)) THEN
          EXECUTE format('SELECT FROM %s WHERE false FOR SHARE', fence);
          EXECUTE format('CREATE OR REPLACE FUNCTION %s() RETURNS trigger LANGUAGE plpgsql'
            ' SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %L', guard, body);
        END IF;
        FOR item IN
          SELECT member, name, level, list, actual.oid IS NOT NULL AS is_present, is_wanted
            FROM unnest(family) AS member
            JOIN pg_class ON pg_class.oid = member
            CROSS JOIN LATERAL (VALUES
              ('incumbent_protect', 'STATEMENT', 2, events, relkind <> 'f'),
              ('incumbent_protect_row', 'ROW', 3, array_remove(events, 'TRUNCATE'),
                events <> '{TRUNCATE}' AND (member = target OR NOT relispartition)
                  AND (relkind = 'p' OR member::oid IN (SELECT inhrelid FROM pg_inherits)))
              ) AS wanted(name, level, bits, list, is_wanted)
            LEFT JOIN pg_trigger AS actual ON tgrelid = member AND tgname = name AND tgparentid = 0
           WHERE NOT (is_wanted AND actual.oid IS NOT NULL AND tgfoid = to_regprocedure(guard || '()')
             AND tgtype = bits + (SELECT sum(2 << array_position('{INSERT,DELETE,UPDATE,TRUNCATE}', event))
               FROM unnest(list) AS event)
             AND tgargs = (SELECT string_agg(convert_to(scope, getdatabaseencoding()) || decode('00', 'hex'), '')
               FROM unnest(scopes) AS scope)
             AND NOT EXISTS (SELECT FROM pg_trigger AS other WHERE other.tgrelid = ANY (family)
               AND other.tgname = name AND other.tgenabled IN ('D', 'R')))
           ORDER BY level = 'ROW', is_wanted, member <> target
        LOOP
          IF item.is_present THEN
            EXECUTE format('DROP TRIGGER %I ON %s', item.name, item.member);
          END IF;
          IF item.is_wanted THEN
            EXECUTE format('CREATE TRIGGER %I BEFORE %s ON %s FOR EACH %s EXECUTE FUNCTION %s(%s)',
              item.name, array_to_string(item.list, ' OR '), item.member, item.level, guard,
              (SELECT string_agg(quote_literal(scope), ', ') FROM unnest(scopes) AS scope));
          END IF;
        END LOOP;
      """;

  /** The partitions of an unprotected table keep any protection of their own. */
  private static final String UNPROTECT =
      """
        FOR item IN
          SELECT tgname, tgrelid::regclass FROM pg_trigger WHERE tgrelid = ANY (family)
             AND tgname IN ('incumbent_protect', 'incumbent_protect_row') AND tgparentid = 0
             AND target IN (SELECT tgrelid FROM pg_trigger
               WHERE tgname IN ('incumbent_protect', 'incumbent_protect_row'))
           ORDER BY tgrelid <> target
        LOOP
          EXECUTE format('DROP TRIGGER %I ON %s', item.tgname, item.tgrelid);
        END LOOP;
      """;

  /** Characters that could end a quote, or be a comment or placeholder to a migration tool. */
  private static final Pattern SPECIAL = Pattern.compile("['\\\\$*;]|-(?=-)");

  private ProtectionSql() {}

  static String protect(
      String table,
      List<String> scopes,
      boolean permitsLocks,
      List<String> operations,
      Optional<String> schema) {
    boolean permitsQueue = scopes.stream().anyMatch(it -> it.endsWith(SLOTS));
    String declarations =
        DECLARATIONS.formatted(
            literal(fenceName(schema)),
            literals(scopes),
            literals(operations),
            (permitsQueue ? QUEUE_FUNCTION : permitsLocks ? LOCKS_FUNCTION : FUNCTION)
                .replace("{queue}", FenceQueue.SHARED)
                .indent(4));
    String function =
        "incumbent_protect" + (permitsQueue ? "_queue" : permitsLocks ? "_locks" : "");
    return SCRIPT.formatted(literal(table), declarations, PROTECT.replace("{function}", function));
  }

  static String unprotect(String table) {
    return SCRIPT.formatted(literal(table), "", UNPROTECT);
  }

  static String fenceName(Optional<String> schema) {
    return new FenceTable(schema, '"').sql("{table}");
  }

  private static String literals(List<String> texts) {
    return texts.stream().map(ProtectionSql::literal).collect(Collectors.joining(", "));
  }

  private static String literal(String text) {
    String escaped =
        SPECIAL
            .matcher(text)
            .replaceAll(
                it -> Matcher.quoteReplacement("\\x%02x".formatted((int) it.group().charAt(0))));
    return (escaped.equals(text) ? "'" : "E'") + escaped + "'";
  }
}
