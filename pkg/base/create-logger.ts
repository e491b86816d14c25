import pino from 'pino';
import type { Logger } from './log.ts';
import { loadPinoPretty } from './load-pino-pretty.cjs';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent';

/** Keys that every line has. A field with the same name would duplicate the key, and parsers keep only the last one. */
const ownKeys = ['name', 'level', 'time', 'msg'];

function withoutOwnKeys(fields: Record<string, unknown>): Record<string, unknown> {
  if (!ownKeys.some((key) => key in fields)) return fields;
  return Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [ownKeys.includes(key) ? `fields.${key}` : key, value]),
  );
}

/** pino takes an error's type from the name of its class, which the bundler can change, as in `EtcdError2`. */
function serializeError(err: Error): unknown {
  const serialized = pino.stdSerializers.err(err);
  if (err instanceof Error) serialized.type = err.name;
  return serialized;
}

/** Writes JSON lines to stderr, or readable lines when stderr is a terminal. */
export function createLogger(name: string, level: LogLevel = 'info'): Logger {
  const options: pino.LoggerOptions = {
    name,
    level,
    base: { name },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }), log: withoutOwnKeys },
    serializers: { err: serializeError },
  };
  if (!process.stderr.isTTY) return pino(options, pino.destination({ dest: 2, sync: true }));
  // Loaded only for a terminal: a daemon does not need the memory of a pretty-printer.
  const pretty = loadPinoPretty();
  return pino(options, pretty({ destination: 2, colorize: true, ignore: 'pid,hostname', sync: true }));
}
