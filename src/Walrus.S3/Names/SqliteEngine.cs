using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Walrus.Core.Files;
using Walrus.S3.Listing;

namespace Walrus.S3.Names;

/// <summary>The names of a single process, in one file. Connections are pooled here, because each keeps its prepared statements.</summary>
internal sealed class SqliteEngine(string folder) : ISqlEngine
{
    // auto_vacuum gives the room of small files back to the disk once they are packed.
    private const string FileSettings = "PRAGMA auto_vacuum = FULL; PRAGMA journal_mode = WAL;";
    private const string Settings = "PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA journal_size_limit = 8388608; PRAGMA temp_store = MEMORY";

    private readonly string _file = Path.Combine(folder, "names.db");

    // The writer has its own connection: the page cache of any other is void after each commit.
    private readonly ConcurrentStack<Session> _readers = [], _writers = [];
    private volatile bool _isDisposed;

    public bool MayExist => File.Exists(_file);

    public string Id => "INTEGER PRIMARY KEY";

    public string Bytes => "BLOB";

    public string CreateSchema => "";

    public string CreateFunctions => "";

    public string TrackChanges(string table, string filter) => string.Join(";\n",
        from trigger in new[] { (Event: "insert", Row: "NEW"), (Event: "update", Row: "NEW"), (Event: "delete", Row: "OLD") }
        select $"CREATE TRIGGER {table}_{trigger.Event} AFTER {trigger.Event} ON {table} WHEN {trigger.Row}.{filter} <> 0 "
            + $"BEGIN INSERT INTO change (row_id) VALUES ({trigger.Row}.id); END");

    public async ValueTask<SqlSession> BeginAsync(bool writes)
    {
        ConcurrentStack<Session> pool = writes ? _writers : _readers;
        Session session = pool.TryPop(out Session? idle) ? idle : new Session(Connect(), this, pool);
        try
        {
            if (idle is null)
                await session.RunScriptAsync(writes ? FileSettings + Settings : Settings);
            await session.ExecuteAsync(writes ? "BEGIN IMMEDIATE" : "BEGIN");
            return session;
        }
        catch
        {
            session.Close();
            throw;
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        while (_readers.TryPop(out Session? session) || _writers.TryPop(out session))
            session.Close();
    }

    private SqliteConnection Connect()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (!Directory.Exists(folder))
        {
            DurableFile.CreateFolder(folder);
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        SqliteConnection connection = new(new SqliteConnectionStringBuilder { DataSource = _file, Pooling = false, DefaultTimeout = 10 }.ConnectionString);
        connection.CreateFunction<byte[], int, byte[], byte[]>("next_key", KeyRange.NextKey, isDeterministic: true);
        connection.Open();
        return connection;
    }

    private sealed class Session : SqlSession
    {
        private readonly Dictionary<string, SqliteCommand> _commands = [];
        private readonly SqliteConnection _connection;
        private readonly SqliteEngine _engine;
        private readonly ConcurrentStack<Session> _pool;

        public Session(SqliteConnection connection, SqliteEngine engine, ConcurrentStack<Session> pool) : base(connection) =>
            (_connection, _engine, _pool) = (connection, engine, pool);

        public override string InList => "IN (SELECT value FROM json_each($1))";

        public override async ValueTask DisposeAsync()
        {
            // Some errors, such as a full disk, end the transaction by themselves.
            if (SQLitePCL.raw.sqlite3_get_autocommit(_connection.Handle) == 0)
                await ExecuteAsync("ROLLBACK");
            _pool.Push(this);
            if (_engine._isDisposed)
                _engine.Dispose();
        }

        public void Close() => _connection.Dispose();

        protected override DbCommand CreateCommand(string sql, object[] values)
        {
            if (!_commands.TryGetValue(sql, out SqliteCommand? command))
            {
                _commands[sql] = command = new SqliteCommand(sql, _connection);
                command.Parameters.AddRange(values.Select(static (_, index) => new SqliteParameter { ParameterName = $"${index + 1}" }));
            }

            foreach ((int index, object value) in values.Index())
                command.Parameters[index].Value = value is long[] ids ? $"[{string.Join(',', ids)}]" : value;
            return command;
        }
    }
}
