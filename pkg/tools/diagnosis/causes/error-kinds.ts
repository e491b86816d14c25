/** Error messages that many programs share, each with a description. The first match classifies a line. */
const errorKinds = [
  [
    'forbidden',
    'a request that was forbidden',
    /cannot [a-z]+ resource \\?"|\b403:? \(?Forbidden|returned error: 403|attempting to grant RBAC/,
  ],
  [
    'key-limit',
    "the kernel's limit on keys",
    /(create keyring|session key(ring)?|add_key|keyctl\w*)[ :].*quota exceeded/i,
  ],
  [
    'inotify-limit',
    "the kernel's limit on file watches",
    /\b(inotify|fsnotify).*(too many open files|no space left|limit.* reached)|limit (for|on|of) .{0,30}(file watchers|inotify)/i,
  ],
  ['namespace-limit', "the kernel's limit on namespaces", /\b(unshare|clone|netns)( failed|\(.*\))?: no space left/i],
  [
    'process-limit',
    'a limit on processes',
    /\b(fork|clone|pthread_create)\b.*temporarily unavailable|create new OS thread|unable to create (new )?native thread/i,
  ],
  ['open-files', 'a limit on open files', /too many open files|\bEMFILE\b/i],
  ['exec-format', 'a file that cannot run on this CPU architecture, or lacks a `#!` line', /exec format error/i],
  [
    'too-open',
    'a file whose mode is too permissive',
    /too open|group or world access|(wrong|bad|invalid|insecure) (permissions|ownership)|world[- ](writ|read)able|(accessible|writable) (only )?by (the )?owner|must be owned by/i,
  ],
  [
    'not-executable',
    'a file that is not executable',
    /not executable|exec: .*permission denied|exec \S+: permission denied/i,
  ],
  [
    'unwritable',
    'a file that cannot be written',
    /no usable temp|unable to create temp|create CoreCLR|read-?only (database|directory)|unable to open database file/i,
  ],
  [
    'refused',
    'a refusal by the server',
    /protected mode|no pg_hba\.conf entry|not allowed to connect to this|read.only (replica|transaction)|--read-only option|NotWritablePrimary/i,
  ],
  [
    'socket',
    'a failed connection to a local socket',
    /(connect|dial).*(\w\.sock\b|\.s\.PGSQL\.\d)(?!.*permission denied)/i,
  ],
  [
    'incompatible',
    'data of another version',
    /(files|data\w*|index)\b.{0,40} incompatible|(RDB|file|data|storage) format version|(cannot|invalid \w+ server) (up|down)grade|featureCompatibilityVersion|InconsistentClusterId/i,
  ],
  ['read-only', 'a write to a read-only file system', /read-only file ?system|\bEROFS\b/i],
  [
    'as-root',
    'a program that refuses to run as root',
    /"?root"? execution|(not|n't|never) (be )?(run|start)\w*( \w+){0,2} as (the )?"?root|as (the )?root( user)? is not (allowed|supported|permitted)|how to run \w+ as root/i,
  ],
  [
    'locked',
    'a file that another process has locked',
    /(not|n't|unable to|failed to) (get|acquire|obtain|lock|flock)\b.*lock|unable to lock|lock\w* .*(held|already exists|temporarily unavailable)|is locked|(in use|locked|used) by another|already running.*\.pid|\.pid.* (exists|already running)/i,
  ],
  ['busy', 'a file that is a mount point', /resource busy|\bEBUSY\b/i],
  ['cross-device', 'a rename between two file systems', /cross-device|\bEXDEV\b/i],
  [
    'memory',
    'a lack of memory',
    /OutOf\w*Memory|out of memory|\bMemoryError|n't allocate memory|not allocate memory|(requires|needs) .{0,60}of memory|insufficient memory|^(?!.*(disk|space|storage|volume)).*\d ?[MG]i?B (is|are) (required|needed)/i,
  ],
  [
    'protocol',
    'a mix of TLS and plain text',
    /HTTP response to HTTPS|HTTP request (was sent )?to (an )?HTTPS|wrong.version.number|not look like a TLS|plaintext connection|SSL is not enabled|does not support SSL/i,
  ],
  [
    'not-permitted',
    'an operation that was not permitted',
    /not permitted|\bEPERM\b|are you root|must be (run as )?root|no new privileges|effective uid is not 0|memory is not locked/i,
  ],
  [
    'credentials',
    'rejected credentials',
    /auth\w* fail|access denied for|(invalid|wrong|incorrect|bad) (password|credentials|token|api.?key|username)|WRONGPASS|NOAUTH|unauthorized(?!Access)|login failed|SignatureDoesNotMatch|login was refused|no password supplied|requires authentication|invalid UTF-8|nul byte/i,
  ],
  [
    'denied',
    'a permission error',
    /permission denied(?! for | to | \(publickey)|\bEACCES\b|not (writ|read)e?able|AccessDeniedException|path .* is denied/i,
  ],
  ['directory', 'a directory in place of a file', /(is|not) a directory|\bEISDIR\b|\bENOTDIR\b|not a (regular )?file/i],
  ['no-space', 'a full file system', /no space left|\bENOSPC\b|quota exceeded|insufficient shared memory/i],
  [
    'not-empty',
    'a directory that is not empty',
    /^(?!.*(no such file|will attempt)).*(not empty|lost\+found|has files in it)/i,
  ],
  ['exists', 'a file that already exists', /(\/\S+ already|file) exists|\bEEXIST\b/i],
  [
    'unresolved',
    'a failed DNS lookup',
    /(not|n't|unable to|failed to) resolve(?! placeholder)|no such host|unknown ?(\w+ server )?host|\bENOTFOUND|EAI_AGAIN|getaddrinfo|no resolvable|zero addresses|resolving timed out|NameResolution|name or service not known|bad address '|NXDOMAIN|SERVFAIL|name resolution|host not found|translate host name|server can't find|no servers could be reached|lookup \S+( on |: )/i,
  ],
  [
    'in-use',
    'a port that is already in use',
    /address (already )?in use|EADDRINUSE|port \d+ \w+ already (in use|allocated)/i,
  ],
  [
    'unassignable',
    'an address that the pod does not have',
    /assign requested address|EADDRNOTAVAIL|address not available/i,
  ],
  [
    'unreachable',
    'a failed connection',
    /connection refused|ECONNREFUSED|timed out|i\/o timeout|time-?out (expired|exceeded)|connect\w* ?time-?out|TimeoutError|ETIMEDOUT|no route to host|unreachable|(not|n't|unable to|failed to) connect|connection (reset|failed|failure|error)|deadline exceeded|no response$|connect\w* to \S+ (refused|failed)|link failure|not be established|NoBrokersAvailable|establishing a (\w+ )?connection|max retries exceeded|timeout occurred|fetch failed/i,
  ],
  [
    'tls',
    'a failed certificate verification',
    /x509:|certificate verify failed|self.signed cert|PKIX path|SSL certificate problem|certificate subject name|ERR_TLS_CERT|error setting certificate|certificate's altnames|unable to verify the first/i,
  ],
  [
    'no-user',
    'a user that the image does not know',
    /unknown u(id|ser)|getpwuid|no user exists|cannot find name for user|look up effective user/i,
  ],
  [
    'unset',
    '',
    /not (set|defined|specified|provided)|unbound variable|unknown "\w+" variable|KeyError|(is|are) (required|empty|missing|undefined)|must (be (set|provided|defined)|specify|set|not be empty)|(not|n't) be empty|missing (required|env)|resolve placeholder|parameter null|need to (specify|set)|(set|setting) the \w+ env|variable not found|as envvar|missing value|missing ['"`]\w+_\w+|field required|must be configured/i,
  ],
  [
    'not-found',
    '',
    /no such file|\bENOENT\b|not ?found|(not|n't) (exist|find|open|locate)|directory index of|unable to access|unknown database/i,
  ],
  [
    'invalid',
    '',
    /invalid|illegal|unknown|unrecognized|unexpected|pars(e|ing)|syntax|malformed|bad |not defined|too (many|long|low|high|short|small|large)|unsupported|not (supported|allowed|valid)|must |error|emerg|fatal|exception|fail|deprecated|requires an argument|(wrong number of|needs an) argument|missing port|larger value|, at line \d|rejected/i,
  ],
] as const;

export type SymptomKind = (typeof errorKinds)[number][0];

export const errorKindOf = (line: string) => errorKinds.find(([, , pattern]) => pattern.test(line));
