import { errorKindOf, type SymptomKind } from './error-kinds.ts';

export interface Address {
  readonly host: string;
  readonly port?: number | undefined;
}

/** An error in a log or message, and what it mentions. */
export interface Symptom {
  readonly kind: SymptomKind;
  /** Empty if the kind is too broad to be described without misleading. */
  readonly description: string;
  readonly line: string;
  /** Absolute, or relative to the working directory. */
  readonly paths: readonly string[];
  readonly addresses: readonly Address[];
  /** Words that may be environment variables. */
  readonly variables: readonly string[];
}

const lineCharsMax = 1000;

const captures = (line: string, pattern: RegExp): readonly string[] =>
  [...line.matchAll(pattern)].map(([, first = '']) => first);

/** The runtime's messages also name directories of the node. */
const nodePath = /^\/(proc\/self|var\/lib\/(kubelet|containerd|docker)|run\/containerd)\b/;

function pathsIn(line: string): readonly string[] {
  // A shell starts its messages with the name of the script.
  const rest = line
    .replace(/^\S+: (\w+: )?(line )?\d+: |^\/bin\/\w*sh: /, '')
    .replace(/\w+:\/\/\S+|request: ".*/g, '')
    .replace(/\/{2,}/g, '/')
    // crun names a mount point relative to the container's root.
    .replace(/(mount `[^`]*` to `)(?!\/)/, '$1/');
  const absolute = captures(rest, /(?<![\w./])(\/[\w.@+*/-]*[\w+*-])/g).filter((path) => !nodePath.test(path));
  const relative = captures(rest, /(?:^|[\s'"])((?:\.\/[\w./-]*\w)|[\w/-]+\.[a-z]{2,10})(?=$|['":]|\s)/g);
  return [...new Set([...absolute, ...relative.filter((path) => !path.startsWith('/'))])];
}

const defaultPorts: Readonly<Record<string, number>> = {
  http: 80,
  https: 443,
  postgres: 5432,
  postgresql: 5432,
  mysql: 3306,
  redis: 6379,
  mongodb: 27_017,
  amqp: 5672,
};
const urlPattern = /\b([a-z][a-z0-9+]{1,20}):\/\/(?:[^\s/]{1,200}@)?([\w.-]+)(?::(\d{1,5}))?(?![\w$({.-]|:\$)/g;
const hostPortPattern = /(?<![\w./:@-])([a-z][\w.-]*|\d{1,3}(?:\.\d{1,3}){3}):(\d{2,5})(?![\w@]|:\d)/gi;
const sourceFile = /\.(go|py|[cm]?js|ts|java|kt|scala|rb|c|cc|cpp|cs|rs|php|conf|ya?ml|json|sh)$/;

/** Returns the URLs and `HOST:PORT` pairs in a text. */
export function addressesIn(text: string): readonly Address[] {
  const urls = [...text.matchAll(urlPattern)].map(([, scheme = '', host = '', port]) => ({
    host,
    port: port === undefined ? (Object.hasOwn(defaultPorts, scheme) ? defaultPorts[scheme] : undefined) : Number(port),
  }));
  const pairs = [...text.matchAll(hostPortPattern)].map(([, host = '', port]) => ({ host, port: Number(port) }));
  return [...urls, ...pairs.filter(({ host }) => !sourceFile.test(host))];
}

/** The phrases that precede or follow the name of a host. */
const namedHost =
  /\b(?:bad address|resolve(?: host(?: ?name| address)?| address)?|UnknownHostException|unknown (?:\w+ server )?host|ENOTFOUND|EAI_AGAIN|lookup|can't find|not found in(?: upstream)?|host name|getaddrinfo for(?: host)?|server (?:at|on)|connect(?:ing|ion)? to(?: remote host| host)?|host(?==))[:= ] ?[('"]?(?!(?:the|host|server|remote|database|address|node|upstream|https?|tcp)\b(?![.-]))([\w$(){}.-]*[\w}])(?::(\d{2,5}))?/gi;
const hostBeforeError =
  /([a-z][\w.-]*)(?:: (?:Name or service|Name does not|Temporary failure)| could not be resolved)/g;
/** A product such as "MySQL", or a word of the message. */
const isProse = (word: string): boolean => /^[A-Z][A-Za-z]*$|^(failed|for|getaddrinfo|cause)$/.test(word);

function hostsIn(text: string): readonly Address[] {
  // nginx appends its client and the request's Host header, and a resolver names its server.
  const line = text.replace(/client: [\d.]+|host: "[^"]*"| on [\d.]+:53\b/g, '');
  const port = Number(/\bport[ =]"?(\d{2,5})\b/i.exec(line)?.[1]) || undefined;
  const named = [...line.matchAll(namedHost), ...line.matchAll(hostBeforeError)]
    .map(([, host = '', own]) => ({ host, port: Number(own) || port }))
    .filter(({ host }) => !isProse(host));
  const ips = captures(line, /\b(\d{1,3}(?:\.\d{1,3}){3})\b(?!:)/g).map((host) => ({ host, port }));
  const local = captures(line, /(?<![\w:])\[?::1\]?:(\d{2,5})\b/g).map((own) => ({ host: '::1', port: Number(own) }));
  // Java prints an address as `name/192.0.2.1:80`.
  const all = [
    ...local,
    ...addressesIn(line.replace(/\b([\w.-]+)\/(?:\d+(?:\.\d+){3}|<unresolved>):/g, '$1:')),
    ...named,
    ...ips,
  ];
  return all.filter(({ host }, index) => all.findIndex((one) => one.host === host) === index);
}

/** Frameworks name a setting, which they also read from a variable of the same name in upper case. */
const settingName =
  /(?:resolve placeholder|bind properties under) '(\w+(?:[.-]\w+)+)'|Missing `(\w+_\w+)`|^(\w+) {2,}[Ff]ield required/;

function variablesIn(line: string): readonly string[] {
  const setting = line.includes('configure a DataSource')
    ? 'spring.datasource.url'
    : settingName.exec(line)?.slice(1).find(Boolean);
  return [
    ...captures(line, /\b([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)\b/g),
    ...(setting === undefined
      ? captures(line, /[[`'"]([a-z]+(?:\.[a-z_]+)+)[\]`'",]/g)
      : [setting.toUpperCase().replace(/\W/g, '_')]),
    ...captures(line, /KeyError: ['"]([a-z]+_\w+)/g),
    ...captures(line, /(?:variable |KeyError: |\$\{?)['"]?([A-Z]\w+)/g),
    ...captures(line, /\b([A-Z]{3,})['"]?:? (?:is |must |not |parameter |unbound |env)/g),
  ].filter((name) => !/^(ERROR|FATAL|PANIC|WARNING|ERR_\w+)$/.test(name));
}

const isHarmless = (line: string): boolean =>
  /\[(info|notice|debug|warn(ing)?)\]|\b(INFO|DEBUG|WARN(ING)?)\b|\binfo: |level"?[=:]"?(info|debug|warn)/.test(line) &&
  !/too open/.test(line);

/** The lines of a stack trace, and the list of flags in a usage message. */
const isStackFrame = (line: string): boolean =>
  /^\s+--?[a-zA-Z]|^ {4}\t|^ {20}/.test(line) ||
  /^\s+(at |File "|from |\/|\.\.\. \d+ more)|^goroutine |^\s*#?\d+:? +0x/.test(line);

/** The program survived the errors before such a line. */
const progress =
  /ready (to accept|for) connections|ready for start up|listening (on|at)|started successfully|successfully (started|connected)/i;

/** Errors before this many lines were probably survived. */
const linesMax = 20;

const mentionsIn = (line: string) => ({
  line,
  paths: pathsIn(line),
  addresses: hostsIn(line),
  variables: variablesIn(line),
});

function symptomOf(line: string): readonly Symptom[] {
  const [kind, description] = errorKindOf(line) ?? [];
  if (kind === undefined || description === undefined) return [];
  return [{ kind, description, ...mentionsIn(line) }];
}

/** Such a line belongs to the message of the line before it. */
const continuation = /^\s+(- |[Ff]ield required)|^>>> /;

/** Returns the messages of a log without its stack traces, and the index of the first one after the last success. */
function messagesOf(lines: readonly string[]): readonly [readonly string[], number] {
  const messages: string[] = [];
  for (const [index, whole] of lines.entries()) {
    const line = (/^\{|\blevel=/.test(whole) ? whole.replaceAll('\\"', '"') : whole).slice(0, lineCharsMax);
    const isSourceLine = line.startsWith('    ') && /^\s+File "/.test(lines[index - 1] ?? '');
    if (line === '' || isStackFrame(line) || isSourceLine) continue;
    messages.push(continuation.test(line) ? `${messages.pop() ?? ''} ${line}`.slice(0, lineCharsMax) : line);
  }
  return [messages, messages.findLastIndex((line) => progress.test(line) && !/error|fail|not |n't /i.test(line)) + 1];
}

const toleration = /using .{0,20}default|defaulting|optional|disabl|skipp|ignor|fall(ing)? ?back|continuing/i;

/** An error in the log of a container that runs. */
export interface LoggedError extends Symptom {
  /** True if the program seems to do without what failed. */
  readonly isTolerated: boolean;
}

/** Returns the errors anywhere in a log, the last one first. */
export function loggedErrors(lines: readonly string[]): readonly LoggedError[] {
  const [messages, start] = messagesOf(lines);
  const recent = new Set(messages.slice(start));
  return (
    [...new Set(messages.toReversed())]
      .flatMap(symptomOf)
      // A server logs what is wrong with the requests of its clients.
      .filter(({ kind, line }) => !/^(invalid|not-found)$/.test(kind) || !/\b(GET|HEAD|POST) \/\w/.test(line))
      .filter(
        ({ kind, paths, addresses, variables }) =>
          kind !== 'invalid' || [paths, addresses, variables].flat().length > 0,
      )
      .filter(({ kind, line }) => kind !== 'read-only' || !isHarmless(line))
      .slice(0, linesMax)
      .map((one) => ({
        ...one,
        isTolerated: !recent.has(one.line) || isHarmless(one.line) || toleration.test(one.line),
      }))
  );
}

/** Returns the errors at the end of a log, the last one first. */
export function symptomsOf(lines: readonly string[]): readonly Symptom[] {
  const [messages, start] = messagesOf(lines);
  const last = [...new Set(messages.slice(start).toReversed())].slice(0, linesMax);
  // A program that waits for a dependency reports its retries as warnings.
  const retries = last
    .slice(0, 2)
    .flatMap(symptomOf)
    .filter(({ kind }) => /^(unresolved|unreachable|forbidden)$/.test(kind));
  const errors = last.filter((line) => !isHarmless(line)).flatMap(symptomOf);
  return errors.some(({ kind }) => kind !== 'invalid') ? errors : [...errors, ...retries];
}

/** Returns what the last messages of a log mention, whether or not their wording is that of a known error. */
export function lastWords(lines: readonly string[]): readonly Symptom[] {
  const [messages, start] = messagesOf(lines);
  return [...new Set(messages.slice(start).toReversed())]
    .slice(0, 3)
    .map((line) => ({ kind: 'invalid', description: '', ...mentionsIn(line) }));
}
