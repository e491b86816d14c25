import { NetworkError } from '../network.ts';
import { type Executable, runUntilSignaled } from '../process.ts';
import { parseOptions } from '../commands/options.ts';

/** The response of a port that accepts connections but does not speak HTTP. */
const otherProtocol = (): { readonly status: number; readonly body: string } => ({ status: 400, body: '' });

/** An in-memory key-value store. `redisClient` sends each argument as a URL path segment. */
export const redisServer: Executable = (process) => {
  const record = new Map<string, string>();
  const port = Number(parseOptions(process.argv.slice(1), ['port']).value('port') ?? 6379);
  process.system.listen(port, ({ path }) => {
    const [name = '', key = '', value = ''] = path.split('/').slice(1).map(decodeURIComponent);
    const answer = ((): string => {
      switch (name.toLowerCase()) {
        case 'ping':
          return 'PONG';
        case 'set':
          record.set(key, value);
          return 'OK';
        case 'get':
          return record.has(key) ? `"${record.get(key) ?? ''}"` : '(nil)';
        case 'incr':
          record.set(key, String(Number(record.get(key) ?? 0) + 1));
          return `(integer) ${record.get(key) ?? ''}`;
        case 'del':
          return `(integer) ${Number(record.delete(key))}`;
        case 'keys':
          return record.size === 0
            ? '(empty array)'
            : [...record.keys()].map((one, at) => `${at + 1}) "${one}"`).join('\n');
        default:
          return `(error) ERR unknown command '${name}'`;
      }
    })();
    return { status: 200, body: `${answer}\n` };
  });
  process.out('1:M * Ready to accept connections tcp\n');
  return runUntilSignaled(process);
};

export const redisClient: Executable = async ({ argv, out, err, system }) => {
  const { value, rest } = parseOptions(argv.slice(1), ['h', 'p', 'a']);
  const [host, port] = [value('h') ?? '127.0.0.1', Number(value('p') ?? 6379)];
  try {
    const path = `/${rest.map(encodeURIComponent).join('/')}`;
    out((await system.network.request(host, port, { method: 'GET', path, headers: {} })).body);
    return 0;
  } catch (thrown) {
    if (!(thrown instanceof NetworkError)) throw thrown;
    err(
      `Could not connect to Redis at ${host}:${port}: ${thrown.code === 'refused' ? 'Connection refused' : thrown.code}\n`,
    );
    return 1;
  }
};

interface Database {
  readonly port: number;
  /** At least one of these environment variables must be set. */
  readonly needs: readonly string[];
  readonly isReady: string;
}

/** A database that checks for its password variable and listens on a port. It does not run queries. */
export const database =
  ({ port, needs, isReady }: Database): Executable =>
  (process) => {
    if (needs.length > 0 && !needs.some((name) => (process.env.get(name) ?? '') !== '')) {
      process.err(
        `Error: the database is uninitialized and no password is specified: set one of ${needs.join(', ')}\n`,
      );
      return 1;
    }
    process.system.listen(port, otherProtocol);
    process.err(`${new Date(process.system.clock.nowMs()).toISOString()} ${isReady}\n`);
    return runUntilSignaled(process);
  };

/** Checks that a database accepts connections, like `pg_isready` and `mysqladmin ping`. */
export const databaseCheck =
  (usualPort: number, yes: string, no: string): Executable =>
  async ({ argv, out, system }) => {
    const { value } = parseOptions(argv.slice(1), ['h', 'p', 'U', 'u', 'd', 'port', 'host']);
    const [host, port] = [value('h', 'host') ?? '127.0.0.1', Number(value('port') ?? usualPort)];
    try {
      await system.network.connect(host, port);
      out(`${yes}\n`);
      return 0;
    } catch (err) {
      if (!(err instanceof NetworkError)) throw err;
      out(`${no}\n`);
      return 2;
    }
  };
