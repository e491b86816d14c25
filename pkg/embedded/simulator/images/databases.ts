import { NetworkFault } from '../network.ts';
import { type Program, untilTold } from '../process.ts';
import { readOptions } from '../commands/options.ts';

/** Something listens, and does not speak HTTP. */
const otherProtocol = (): { readonly status: number; readonly body: string } => ({ status: 400, body: '' });

/** Keeps texts by name until it ends. Its client speaks to it with a path for each word. */
export const redisServer: Program = (process) => {
  const kept = new Map<string, string>();
  const port = Number(readOptions(process.words.slice(1), ['port']).value('port') ?? 6379);
  process.around.listen(port, ({ path }) => {
    const [name = '', key = '', value = ''] = path.split('/').slice(1).map(decodeURIComponent);
    const answer = ((): string => {
      switch (name.toLowerCase()) {
        case 'ping':
          return 'PONG';
        case 'set':
          kept.set(key, value);
          return 'OK';
        case 'get':
          return kept.has(key) ? `"${kept.get(key) ?? ''}"` : '(nil)';
        case 'incr':
          kept.set(key, String(Number(kept.get(key) ?? 0) + 1));
          return `(integer) ${kept.get(key) ?? ''}`;
        case 'del':
          return `(integer) ${Number(kept.delete(key))}`;
        case 'keys':
          return kept.size === 0
            ? '(empty array)'
            : [...kept.keys()].map((one, at) => `${at + 1}) "${one}"`).join('\n');
        default:
          return `(error) ERR unknown command '${name}'`;
      }
    })();
    return { status: 200, body: `${answer}\n` };
  });
  process.out('1:M * Ready to accept connections tcp\n');
  return untilTold(process);
};

export const redisClient: Program = async ({ words, out, err, around }) => {
  const { value, rest } = readOptions(words.slice(1), ['h', 'p', 'a']);
  const [host, port] = [value('h') ?? '127.0.0.1', Number(value('p') ?? 6379)];
  try {
    const path = `/${rest.map(encodeURIComponent).join('/')}`;
    out((await around.network.ask(host, port, { method: 'GET', path, headers: {} })).body);
    return 0;
  } catch (thrown) {
    if (!(thrown instanceof NetworkFault)) throw thrown;
    err(
      `Could not connect to Redis at ${host}:${port}: ${thrown.code === 'refused' ? 'Connection refused' : thrown.code}\n`,
    );
    return 1;
  }
};

interface Database {
  readonly port: number;
  /** It does not start without one of these variables. */
  readonly needs: readonly string[];
  readonly isReady: string;
}

/** A database that starts if it was given a password, and listens. It understands no queries. */
export const database =
  ({ port, needs, isReady }: Database): Program =>
  (process) => {
    if (needs.length > 0 && !needs.some((name) => (process.env.get(name) ?? '') !== '')) {
      process.err(`Error: the database has no password yet: set one of ${needs.join(', ')}\n`);
      return 1;
    }
    process.around.listen(port, otherProtocol);
    process.err(`${new Date(process.around.clock.nowMs()).toISOString()} ${isReady}\n`);
    return untilTold(process);
  };

/** Says whether a database answers, as `pg_isready` and `mysqladmin ping` do. */
export const databaseCheck =
  (usualPort: number, yes: string, no: string): Program =>
  async ({ words, out, around }) => {
    const { value } = readOptions(words.slice(1), ['h', 'p', 'U', 'u', 'd', 'port', 'host']);
    const [host, port] = [value('h', 'host') ?? '127.0.0.1', Number(value('port') ?? usualPort)];
    try {
      await around.network.knock(host, port);
      out(`${yes}\n`);
      return 0;
    } catch (err) {
      if (!(err instanceof NetworkFault)) throw err;
      out(`${no}\n`);
      return 2;
    }
  };
