// The errors of common runtimes and images, as a model recalled them, each with a spec that causes it.
import {
  all,
  backend,
  claim,
  env,
  files,
  findingsOf,
  image,
  security,
  variables,
  type Part,
} from '../../../../test/integration/diagnosis/scenario.ts';
import { connections, names, probes } from '../../../../test/integration/diagnosis/typical-errors/network.ts';
import { commands, settings } from '../../../../test/integration/diagnosis/typical-errors/settings.ts';
import { storage } from '../../../../test/integration/diagnosis/typical-errors/storage.ts';
import { wholeLogs } from '../../../../test/integration/diagnosis/typical-errors/whole-logs.ts';

const db = backend('db', 5432);
const api = backend('api', 80, { targetPort: 8080 });
const user = security({ runAsUser: 1000 });
const readOnly = security({ readOnlyRootFilesystem: true });
const postgres = (values: Record<string, string>, more = {}): Part =>
  backend('db', 5432, { container: variables(values), ...more });

const explanationOf = async (log: string, parts: readonly Part[]): Promise<string | undefined> =>
  (await findingsOf(log, ...parts)).find(({ object }) => object === 'pods/app')?.explanation;

describe.each(Object.entries({ names, connections, settings, commands, storage, probes, wholeLogs }))('%s', (_, rows) =>
  rows.forEach(([log, cause, ...parts], index) =>
    test(`${index}: ${log}`, async () => {
      const explanation = await explanationOf(log, parts);
      expect(explanation?.replace(/(The cause is unknown|Possibly related).*/, 'unknown')).toMatch(cause);
    }),
  ),
);

const lookalikes: readonly (readonly [log: string, ...parts: Part[]])[] = [
  ["ModuleNotFoundError: No module named 'flask'"],
  ["ModuleNotFoundError: No module named 'flask'", claim('/data'), files('/etc/app', { a: '' })],
  ["Error: Cannot find module 'express'", files('/app/config', { a: '' })],
  ["TypeError: Cannot read properties of undefined (reading 'port')", env({ PORT: '80' }), db],
  ['panic: runtime error: invalid memory address or nil pointer dereference', env({ DB_HOST: 'db' }), db],
  ['getaddrinfo ENOTFOUND api.example.com', env({ API_HOST: 'api.example.com' }), api],
  ['connect ECONNREFUSED 198.51.100.1:5432', env({ DB_HOST: '198.51.100.1' })],
  [
    'java.net.ConnectException: Connection refused',
    env({ API_URL: 'http://api', PUBLIC_URL: 'http://localhost:3000' }),
    api,
  ],
  [
    'password authentication failed for user "app"',
    env({ DB_HOST: 'db', DB_USER: 'app', DB_PASSWORD: 'a' }),
    postgres({ POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'a' }),
  ],
  ['relation "orders" does not exist', env({ DB_HOST: 'db' }), postgres({ POSTGRES_DB: 'shop' })],
  ['SyntaxError: Unexpected token < in JSON at position 0', files('/etc/app', { 'app.json': '{}' })],
  ['yaml: line 30: did not find expected key', files('/etc/app', { 'app.yaml': 'a: 1' })],
  ['Permission denied (publickey).', user, claim('/data')],
  ['ERROR: permission denied for table orders', user, claim('/data')],
  ["KeyError: 'name'"],
  ["KeyError: 'order_id'"],
  ['Copied /conf/app.yaml to /etc/app.yaml\npanic: nil map', files('/conf', { 'app.yaml': '' })],
  ['Connected to db:5432\npanic: nil map', db],
  ['Set the variable LOG_LEVEL if you want more\npanic: nil map'],
  ['Error: invalid state at 10:00 in shop', env({ NAME: 'shop' })],
  ['Error: field required', env({ A: '' })],
  ['Error: missing ) after argument list'],
  ['Error: ERR_HTTP_HEADERS_SENT is missing a handler'],
  ['error: migration 12 failed: SQL_ERROR', readOnly, claim('/data')],
  ['Error: invalid port', env({ PORT: '80' }), api],
  ['Error: unknown command "migrate" for "app"', all(image('shop'), env({ MODE: 'a' }))],
  ['x509: certificate has expired or is not yet valid', env({ API_URL: 'https://api.example.com' })],
];

lookalikes.forEach(([log, ...parts], index) =>
  test(`no advice ${index}: ${log}`, async () =>
    expect(await explanationOf(log, parts)).toMatch(/^Exit code `1`.*The cause is unknown/)),
);
