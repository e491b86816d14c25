import { NetworkError } from '../network.ts';
import { type Executable, runUntilSignaled } from '../process.ts';
import { getopt, parseServerOptions } from '../commands/options.ts';

/** The response of a port that accepts connections but does not speak HTTP. */
const otherProtocol = (): { readonly status: number; readonly body: string } => ({ status: 400, body: '' });

/** An in-memory key-value store. `redisClient` sends each argument as a URL path segment. */
export const redisServer: Executable = (process) => {
  const entries = new Map<string, string>();
  const port = parseServerOptions(process, 'port:').number('port', 6379);
  process.system.listen(port, ({ path }) => {
    const [name = '', key = '', value = ''] = path.split('/').slice(1).map(decodeURIComponent);
    const reply = ((): string => {
      switch (name.toLowerCase()) {
        case 'ping':
          return 'PONG';
        case 'set':
          entries.set(key, value);
          return 'OK';
        case 'get':
          return entries.has(key) ? `"${entries.get(key) ?? ''}"` : '(nil)';
        case 'incr':
          entries.set(key, String(Number(entries.get(key) ?? 0) + 1));
          return `(integer) ${entries.get(key) ?? ''}`;
        case 'del':
          return `(integer) ${Number(entries.delete(key))}`;
        case 'keys':
          return entries.size === 0
            ? '(empty array)'
            : [...entries.keys()].map((one, at) => `${at + 1}) "${one}"`).join('\n');
        default:
          return `(error) ERR unknown command '${name}'`;
      }
    })();
    return { status: 200, body: `${reply}\n` };
  });
  process.out('1:M * Ready to accept connections tcp\n');
  return runUntilSignaled(process);
};

export const redisClient: Executable = async ({ argv, out, err, system }) => {
  const { value, operands } = getopt(argv, 'h: p: a: no-auth-warning', { stopsAtOperand: true });
  const [host, port] = [value('h') ?? '127.0.0.1', Number(value('p') ?? 6379)];
  try {
    const path = `/${operands.map(encodeURIComponent).join('/')}`;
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
  readonly passwordVariables: readonly string[];
  readonly readyMessage: string;
}

/** A database that checks for its password variable and listens on a port. It does not run queries. */
export const database =
  ({ port, passwordVariables, readyMessage }: Database): Executable =>
  (process) => {
    if (passwordVariables.length > 0 && !passwordVariables.some((name) => (process.env.get(name) ?? '') !== '')) {
      process.err(
        `Error: the database is uninitialized and no password is specified: set one of ${passwordVariables.join(', ')}\n`,
      );
      return 1;
    }
    process.system.listen(port, otherProtocol);
    process.err(`${new Date(process.system.clock.nowMs()).toISOString()} ${readyMessage}\n`);
    return runUntilSignaled(process);
  };

/** Checks that a database accepts connections, like `pg_isready` and `mysqladmin ping`. */
export const databaseCheck =
  (defaultPort: number, upMessage: string, downMessage: string): Executable =>
  async (process) => {
    const { out, system } = process;
    const { value } = parseServerOptions(process, 'h|host: port|P: p: U|u|user|username: d|dbname: t|timeout:');
    const [host, port] = [value('h') ?? '127.0.0.1', Number(value('port') ?? defaultPort)];
    try {
      await system.network.connect(host, port);
      out(`${upMessage}\n`);
      return 0;
    } catch (err) {
      if (!(err instanceof NetworkError)) throw err;
      out(`${downMessage}\n`);
      return 2;
    }
  };
