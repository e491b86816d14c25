/** Error messages that many programs share, each with a description. The first match classifies a line. */
const patterns = [
  [
    'forbidden',
    'a request that was forbidden',
    /cannot [a-z]+ resource \\?"|\b403:? Forbidden|attempting to grant RBAC/,
  ],
  ['exec-format', 'a file that cannot run on this CPU architecture, or lacks a `#!` line', /exec format error/i],
  [
    'too-open',
    'a file whose mode is too permissive',
    /too open|group or world access|(wrong|bad|invalid|insecure) (permissions|ownership)|world[- ](writ|read)able/i,
  ],
  [
    'not-executable',
    'a file that is not executable',
    /not executable|exec: .*permission denied|exec \S+: permission denied/i,
  ],
  ['read-only', 'a write to a read-only file system', /read-only file ?system|\bEROFS\b/i],
  [
    'as-root',
    'a program that refuses to run as root',
    /"?root"? execution|(not|n't|never) (be )?(run|start)\w*( \w+){0,2} as (the )?"?root|as (the )?root( user)? is not (allowed|supported|permitted)/i,
  ],
  [
    'locked',
    'a file that another process has locked',
    /(not|n't|unable to|failed to) (get|acquire|obtain|lock|flock)\b.*lock|unable to lock|lock\w* .*(held|already exists|temporarily unavailable)|is locked|(in use|locked|used) by another/i,
  ],
  ['busy', 'a file that is a mount point', /resource busy|\bEBUSY\b/i],
  ['cross-device', 'a rename between two file systems', /cross-device|\bEXDEV\b/i],
  ['memory', 'a lack of memory', /OutOf\w*Memory|out of memory|\bMemoryError|n't allocate memory|not allocate memory/i],
  [
    'protocol',
    'a mix of TLS and plain text',
    /HTTP response to HTTPS|HTTP request (was sent )?to (an )?HTTPS|wrong.version.number|not look like a TLS|plaintext connection/i,
  ],
  [
    'not-permitted',
    'an operation that was not permitted',
    /not permitted|\bEPERM\b|are you root|must be (run as )?root|no new privileges|effective uid is not 0/i,
  ],
  [
    'credentials',
    'rejected credentials',
    /auth\w* fail|access denied for|(invalid|wrong|incorrect|bad) (password|credentials|token|api.?key|username)|WRONGPASS|NOAUTH|unauthorized|login failed|SignatureDoesNotMatch/i,
  ],
  ['denied', 'a permission error', /permission denied|\bEACCES\b|not (writ|read)e?able|AccessDeniedException/i],
  ['directory', 'a directory in place of a file', /(is|not) a directory|\bEISDIR\b|\bENOTDIR\b|not a (regular )?file/i],
  ['no-space', 'a full file system', /no space left|\bENOSPC\b|quota exceeded/i],
  ['not-empty', 'a directory that is not empty', /^(?!.*no such file).*(not empty|lost\+found|has files in it)/i],
  [
    'unresolved',
    'a failed DNS lookup',
    /(not|n't|unable to|failed to) resolve(?! placeholder)|no such host|unknown ?host|ENOTFOUND|EAI_AGAIN|name or service not known|bad address '|NXDOMAIN|SERVFAIL|name resolution|host not found|translate host name|server can't find|no servers could be reached|lookup \S+ on /i,
  ],
  ['in-use', 'a port that is already in use', /address (already )?in use|EADDRINUSE/i],
  [
    'unassignable',
    'an address that the pod does not have',
    /assign requested address|EADDRNOTAVAIL|address not available/i,
  ],
  [
    'unreachable',
    'a failed connection',
    /connection refused|ECONNREFUSED|timed out|i\/o timeout|time-?out (expired|exceeded)|connect\w* ?time-?out|TimeoutError|ETIMEDOUT|no route to host|unreachable|(not|n't|unable to|failed to) connect|connection (reset|failed|failure|error)|deadline exceeded|no response$/i,
  ],
  [
    'tls',
    'a failed certificate verification',
    /x509:|certificate verify failed|self.signed cert|PKIX path|SSL certificate problem|certificate subject name|ERR_TLS_CERT|error setting certificate/i,
  ],
  [
    'no-user',
    'a user that the image does not know',
    /unknown u(id|ser)|getpwuid|no user exists|cannot find name for user|look up effective user/i,
  ],
  [
    'unset',
    '',
    /not (set|defined|specified|provided)|unbound variable|unknown "\w+" variable|KeyError|(is|are) (required|empty|missing|undefined)|must (be (set|provided|defined)|specify|set|not be empty)|(not|n't) be empty|missing (required|env)|resolve placeholder|parameter null/i,
  ],
  ['not-found', '', /no such file|\bENOENT\b|not ?found|(not|n't) (exist|find|open)|directory index of/i],
  [
    'invalid',
    '',
    /invalid|illegal|unknown|unrecognized|unexpected|pars(e|ing)|syntax|malformed|bad |not defined|too (long|low|high|short|small|large)|unsupported|not (supported|allowed|valid)|must |error|emerg|fatal|exception|fail/i,
  ],
] as const;

export type SymptomKind = (typeof patterns)[number][0];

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

const defaultPorts: Readonly<Record<string, number>> = { http: 80, https: 443 };
const urlPattern = /\b([a-z][a-z0-9+]{1,20}):\/\/(?:[^\s@/]{1,200}@)?([\w.-]+)(?::(\d{1,5}))?(?![\w$({])/g;
const hostPortPattern = /(?<![\w./:@-])([a-z][\w.-]*|\d{1,3}(?:\.\d{1,3}){3}):(\d{2,5})(?!\w|:\d)/gi;
const sourceFile = /\.(go|py|js|ts|java|rb|c|cc|rs|php|conf|ya?ml|json|sh)$/;

/** Returns the URLs and `HOST:PORT` pairs in a text. */
export function addressesIn(text: string): readonly Address[] {
  const urls = [...text.matchAll(urlPattern)].map(([, scheme = '', host = '', port]) => ({
    host,
    port: port === undefined ? (Object.hasOwn(defaultPorts, scheme) ? defaultPorts[scheme] : undefined) : Number(port),
  }));
  const pairs = [...text.matchAll(hostPortPattern)].map(([, host = '', port]) => ({ host, port: Number(port) }));
  return [...urls, ...pairs.filter(({ host }) => !sourceFile.test(host))];
}

const namedHost =
  /(?:bad address|resolve(?: host(?:name)?| address)?:?|UnknownHostException:|unknown (?:\w+ server )?host|ENOTFOUND|EAI_AGAIN|\blookup|can't find|not found in(?: upstream)?|host name|server (?:at|on)|connect(?:ing|ion)? to(?: remote host| host)?|\bhost=) ?[('"]?(?!(?:the|host|server|remote|database|address)\b(?![.-]))([\w$(){}.-]*[\w}])(?::(\d{2,5}))?/gi;

function hostsIn(line: string): readonly Address[] {
  const port = Number(/\bport[ =]"?(\d{2,5})\b/i.exec(line)?.[1]) || undefined;
  const named = [...line.matchAll(namedHost)].map(([, host = '', own]) => ({ host, port: Number(own) || port }));
  const ips = captures(line, /\b(\d{1,3}(?:\.\d{1,3}){3})\b(?!:)/g).map((host) => ({ host, port }));
  const local = captures(line, /(?<![\w:])\[?::1\]?:(\d{2,5})\b/g).map((own) => ({ host: '::1', port: Number(own) }));
  const all = [...local, ...addressesIn(line), ...named.filter(({ host }) => !/^(https?|tcp)$/.test(host)), ...ips];
  return all.filter(({ host }, index) => all.findIndex((one) => one.host === host) === index);
}

const isHarmless = (line: string): boolean =>
  /\[(info|notice|debug|warn(ing)?)\]|\b(INFO|DEBUG|WARN(ING)?)\b|\binfo: |level"?[=:]"?(info|debug|warn)/.test(line) &&
  !/too open/.test(line);

const isStackFrame = (line: string): boolean =>
  /^\s+(at |File "|from |\/|\.\.\. \d+ more)|^goroutine |^\s*#?\d+:? +0x/.test(line);

/** The program survived the errors before such a line. */
const progress =
  /ready (to accept|for) connections|listening (on|at)|started successfully|successfully (started|connected)/i;

/** Errors before this many lines were probably survived. */
const linesMax = 12;

function symptomOf(line: string): readonly Symptom[] {
  const [kind, description] = patterns.find(([, , pattern]) => pattern.test(line)) ?? [];
  if (kind === undefined || description === undefined) return [];
  const variables = [
    ...captures(line, /\b([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)\b/g),
    ...captures(line, /[[`'"]([a-z]+(?:\.[a-z_]+)+)[\]`'"]/g),
    ...captures(line, /(?:variable |KeyError: |\$\{?)['"]?([A-Z]\w+)/g),
    ...captures(line, /\b([A-Z]{3,})['"]?:? (?:is |must |not |parameter |unbound |env)/g),
  ].filter((name) => !/^(ERROR|FATAL|PANIC|ERR_\w+)$/.test(name));
  return [{ kind, description, line, paths: pathsIn(line), addresses: hostsIn(line), variables }];
}

/** Returns the errors at the end of a log, the last one first. */
export function symptomsOf(lines: readonly string[]): readonly Symptom[] {
  const relevant = lines
    .map((line) => line.slice(0, lineCharsMax))
    .filter((line) => line !== '' && !isStackFrame(line));
  const start = relevant.findLastIndex((line) => progress.test(line) && !/error|fail|not |n't /i.test(line)) + 1;
  const last = [...new Set(relevant.slice(start).toReversed())].slice(0, linesMax);
  // A program that waits for a dependency reports its retries as warnings.
  const retries = last
    .slice(0, 2)
    .flatMap(symptomOf)
    .filter(({ kind }) => /^(unresolved|unreachable|forbidden)$/.test(kind));
  const errors = last.filter((line) => !isHarmless(line)).flatMap(symptomOf);
  return errors.some(({ kind }) => kind !== 'invalid') ? errors : [...errors, ...retries];
}
