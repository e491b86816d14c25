import { type Executable, runUntilSignaled } from '../process.ts';
import { database, databaseCheck, redisClient, redisServer } from './databases.ts';
import { perl } from './perl.ts';
import {
  agnhost,
  bootcamp,
  echoHostname,
  echoServer,
  eventSimulator,
  helloApp,
  httpd,
  httpEcho,
  missingFile,
  nginx,
  python,
  simpleApp,
  whoami,
} from './web-servers.ts';

export interface KnownImage {
  /** The newest version. Later versions fail to pull. */
  readonly newest: string;
  /** The last patch release of older minor versions: nginx 1.17.23 does not exist. */
  readonly lastPatches?: Readonly<Record<string, number>>;
  /** Tags that are not versions, in addition to `latest`. */
  readonly namedTags?: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly command: readonly string[];
  /** The memory that the container uses. A lower limit causes an OOM kill. */
  readonly memoryMi: number;
  /** The base image's set of commands. `none` means that there is no shell. */
  readonly tools: 'busybox' | 'debian' | 'none';
  readonly commands?: Readonly<Record<string, Executable>>;
  /** Keyed by path without the leading slash. */
  readonly files?: Readonly<Record<string, string>>;
}

const page = (title: string): string =>
  `<!DOCTYPE html>\n<html>\n<head><title>${title}</title></head>\n<body><h1>${title}</h1></body>\n</html>\n`;

const shellOnly = (
  newest: string,
  tools: KnownImage['tools'],
  shell: string,
  ...namedTags: readonly string[]
): KnownImage => ({
  newest,
  namedTags,
  command: [shell],
  memoryMi: 1,
  tools,
});

const server = (executable: Executable, name: string, newest: string): KnownImage => ({
  newest,
  command: [name],
  memoryMi: 4,
  tools: 'none',
  commands: { [name]: executable },
});

const mysql = database({
  port: 3306,
  passwordVariables: [
    'MYSQL_ROOT_PASSWORD',
    'MYSQL_ALLOW_EMPTY_PASSWORD',
    'MYSQL_RANDOM_ROOT_PASSWORD',
    'MARIADB_ROOT_PASSWORD',
  ],
  readyMessage: 'mysqld: ready for connections.',
});
const mysqlCheck = databaseCheck(3306, 'mysqld is alive', "mysqladmin: connect to server at 'localhost' failed");

/** The application of the "Kubernetes Basics" tutorial, which asks the reader to look at its source. */
const bootcampImage: KnownImage = {
  ...server(bootcamp, 'node', '2'),
  command: ['node', 'server.js'],
  tools: 'debian',
  files: {
    'server.js': `// This container is simulated. It behaves like the following server.
const greeting = 'Hello Kubernetes bootcamp! | Running on: ' + process.env.HOSTNAME;
require('http')
  .createServer((request, response) => response.end(greeting + ' | v=' + imageVersion + '\\n'))
  .listen(8080);
`,
  },
};

/** Keyed by repository, without the registry and `library/`. */
export const knownImages: Readonly<Record<string, KnownImage>> = {
  nginx: {
    newest: '1.31',
    lastPatches: {
      '1.14': 2,
      '1.15': 12,
      '1.16': 1,
      '1.17': 10,
      '1.18': 0,
      '1.19': 10,
      '1.20': 2,
      '1.21': 6,
      '1.22': 1,
      '1.23': 4,
      '1.24': 0,
      '1.25': 5,
      '1.26': 3,
      '1.27': 5,
    },
    namedTags: ['alpine', 'stable', 'mainline', 'perl', 'otel', 'alpine-slim', 'stable-alpine', 'mainline-alpine'],
    command: ['nginx', '-g', 'daemon off;'],
    memoryMi: 4,
    tools: 'debian',
    commands: { nginx },
    files: {
      'usr/share/nginx/html/index.html': page('Welcome to nginx!'),
      'etc/nginx/conf.d/default.conf': 'server {\n    listen 80;\n    location / { root /usr/share/nginx/html; }\n}\n',
      'etc/nginx/nginx.conf': 'events {}\nhttp { include /etc/nginx/conf.d/*.conf; }\n',
      'var/log/nginx/': '',
      'run/lock/': '',
      'run/nginx.pid': '1\n',
    },
  },
  httpd: {
    newest: '2.4.66',
    namedTags: ['alpine', 'bookworm', 'trixie'],
    command: ['httpd-foreground'],
    memoryMi: 6,
    tools: 'debian',
    commands: { 'httpd-foreground': httpd },
    files: { 'usr/local/apache2/htdocs/index.html': '<html><body><h1>It works!</h1></body></html>\n' },
  },
  busybox: shellOnly('1.37', 'busybox', 'sh', 'stable', 'musl', 'glibc', 'uclibc'),
  alpine: shellOnly('3.23', 'busybox', '/bin/sh', 'edge'),
  debian: shellOnly(
    '13',
    'debian',
    'bash',
    'stable',
    'bookworm',
    'trixie',
    'bookworm-slim',
    'trixie-slim',
    'stable-slim',
  ),
  ubuntu: shellOnly('25.10', 'debian', '/bin/bash', 'focal', 'jammy', 'noble'),
  redis: {
    newest: '8.4',
    namedTags: ['alpine', 'bookworm', 'trixie'],
    command: ['redis-server'],
    memoryMi: 6,
    tools: 'debian',
    commands: { 'redis-server': redisServer, 'redis-cli': redisClient },
  },
  postgres: {
    newest: '18',
    namedTags: ['alpine', 'bookworm', 'trixie'],
    command: ['postgres'],
    memoryMi: 40,
    tools: 'debian',
    commands: {
      postgres: database({
        port: 5432,
        passwordVariables: ['POSTGRES_PASSWORD', 'POSTGRES_HOST_AUTH_METHOD', 'POSTGRES_PASSWORD_FILE'],
        readyMessage: '[1] LOG:  database system is ready to accept connections',
      }),
      pg_isready: databaseCheck(5432, 'localhost:5432 - accepting connections', 'localhost:5432 - no response'),
    },
  },
  mysql: {
    newest: '9.5',
    namedTags: ['lts', 'oracle', 'oraclelinux9'],
    command: ['mysqld'],
    memoryMi: 350,
    tools: 'debian',
    commands: { mysqld: mysql, mysqladmin: mysqlCheck },
  },
  mariadb: {
    newest: '12.1',
    namedTags: ['lts', 'noble'],
    command: ['mariadbd'],
    memoryMi: 90,
    tools: 'debian',
    commands: { mariadbd: mysql, 'mariadb-admin': mysqlCheck },
  },
  mongo: {
    newest: '8.2',
    namedTags: ['noble', 'jammy'],
    command: ['mongod'],
    memoryMi: 120,
    tools: 'debian',
    commands: { mongod: database({ port: 27_017, passwordVariables: [], readyMessage: 'Waiting for connections' }) },
  },
  memcached: {
    newest: '1.6.40',
    namedTags: ['alpine', 'bookworm', 'trixie'],
    command: ['memcached'],
    memoryMi: 3,
    tools: 'debian',
    commands: { memcached: database({ port: 11_211, passwordVariables: [], readyMessage: 'memcached: listening' }) },
  },
  node: {
    newest: '25',
    namedTags: ['lts', 'slim', 'alpine', 'current', 'lts-alpine', 'lts-slim'],
    command: ['node'],
    memoryMi: 30,
    tools: 'debian',
    commands: { node: missingFile },
  },
  python: {
    newest: '3.14',
    namedTags: ['slim', 'alpine', 'slim-bookworm', 'slim-trixie'],
    command: ['python3'],
    memoryMi: 10,
    tools: 'debian',
    commands: { python, python3: python },
  },
  'hello-world': {
    newest: '0',
    namedTags: ['linux'],
    command: ['/hello'],
    memoryMi: 1,
    tools: 'none',
    commands: {
      '/hello': ({ out }) => {
        out('\nHello from Docker!\nThis message shows that your installation appears to be working correctly.\n\n');
        return 0;
      },
    },
  },
  pause: server(runUntilSignaled, '/pause', '3.10.1'),
  'e2e-test-images/agnhost': {
    ...server(agnhost, '/agnhost', '2.59'),
    entrypoint: ['/agnhost'],
    command: ['pause'],
    tools: 'busybox',
  },
  'curlimages/curl': {
    newest: '8.17.0',
    entrypoint: ['curl'],
    command: [],
    memoryMi: 1,
    tools: 'busybox',
  },
  'polinux/stress': { newest: '1.0.4', command: ['stress', '--help'], memoryMi: 1, tools: 'busybox' },
  'hashicorp/http-echo': { ...server(httpEcho, '/http-echo', '1.0.0'), entrypoint: ['/http-echo'], command: [] },
  'traefik/whoami': server(whoami, '/whoami', '1.11'),
  'google-samples/hello-app': server(helloApp, './hello-app', '2.0'),
  'google-samples/kubernetes-bootcamp': bootcampImage,
  'jocatalin/kubernetes-bootcamp': bootcampImage,
  'dgkanatsios/simpleapp': server(simpleApp, 'node', '2.0'),
  'google-containers/busybox': shellOnly('1.27', 'busybox', 'sh'),
  perl: { ...server(perl, 'perl', '5.42'), namedTags: ['slim', 'stable'], tools: 'debian' },
  'sysnet4admin/echo-hname': { ...server(echoHostname, 'echo-hname', '1'), tools: 'debian' },
  'kodekloud/event-simulator': {
    ...server(eventSimulator, 'event-simulator', '1'),
    tools: 'busybox',
    files: { 'log/': '' },
  },
  'google-containers/echoserver': server(echoServer, '/echoserver', '1.10'),
  echoserver: server(echoServer, '/echoserver', '1.10'),
  'nicolaka/netshoot': shellOnly('0.14', 'busybox', 'zsh'),
};
