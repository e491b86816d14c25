import { jsonText } from '../../../base/json-text.ts';
import { toBase64 } from '../../base64.ts';
import type { Call, Command } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { text } from '../../flags/flag.ts';
import { failedRead, readBytes } from '../../objects/file-bytes.ts';
import { dataFromSources, sourceFlags, withHashedName } from './data-sources.ts';
import { type Draft, generatorCommand } from './generator.ts';

const failure = 'failed to create secret';

function secretOf(
  call: Call,
  name: string,
  data: readonly (readonly [string, Uint8Array | string])[],
  type?: string,
): Promise<Draft> {
  const encoded = data.map(([key, value]) => [key, toBase64(value)]);
  return withHashedName(call, {
    kind: 'Secret',
    apiVersion: 'v1',
    metadata: { name },
    ...(encoded.length > 0 && { data: Object.fromEntries(encoded) as object }),
    ...(type !== undefined && type !== '' && { type }),
  });
}

const generic = generatorCommand({
  summary: 'Create a secret from a local file, directory, or literal value',
  usage: 'NAME [--type=string] [--from-file=[key=]source] [--from-literal=key1=value1]',
  flags: { ...sourceFlags, type: text() },
  failure,
  draft: async (call, name) =>
    secretOf(call, name, await dataFromSources(call, 'Secret', name), call.flags.text('type')),
});

const dockerRegistry = generatorCommand({
  summary: 'Create a secret for use with a Docker registry',
  usage: 'NAME --docker-username=user --docker-password=password [--docker-email=email] [--docker-server=string]',
  flags: {
    'docker-username': text(),
    'docker-password': text(),
    'docker-email': text(),
    'docker-server': text(),
    'from-file': sourceFlags['from-file'],
    'append-hash': sourceFlags['append-hash'],
  },
  failure,
  draft: async (call, name) => {
    const { flags } = call;
    const type = 'kubernetes.io/dockerconfigjson';
    if (flags.has('from-file')) {
      const sources = flags.all('from-file');
      const files = sources.map((source) =>
        sources.length === 1 && !source.includes('=') ? `.dockerconfigjson=${source}` : source,
      );
      return secretOf(call, name, await dataFromSources(call, 'Secret', name, files), type);
    }
    const [username, password, email] = ['username', 'password', 'email'].map((field) =>
      flags.text(`docker-${field}`, ''),
    );
    const server = flags.text('docker-server', 'https://index.docker.io/v1/');
    if (username === '' || password === '' || server === '')
      throw new Failure(
        'error: either --from-file or the combination of --docker-username, --docker-password and --docker-server is required',
      );
    const auth = toBase64(`${username}:${password}`);
    const entry = { username, password, ...(email !== '' && { email }), auth };
    return secretOf(call, name, [['.dockerconfigjson', jsonText({ auths: { [server]: entry } })]], type);
  },
});

function readPem({ terminal }: Call, file: string): Promise<Uint8Array> {
  return readBytes(terminal, file).catch(failedRead(`Cannot read file ${file}, `, file));
}

const tls = generatorCommand({
  summary: 'Create a TLS secret',
  usage: 'NAME --cert=path/to/cert/file --key=path/to/key/file',
  flags: { cert: text(), key: text(), 'append-hash': sourceFlags['append-hash'] },
  failure,
  draft: async (call, name) => {
    const [cert, key] = [call.flags.text('cert', ''), call.flags.text('key', '')];
    if (cert === '' || key === '') throw new Failure('error: key and cert must be specified');
    const [certBytes, keyBytes] = [await readPem(call, cert), await readPem(call, key)];
    const problem = await call.terminal.keyPairProblem?.(
      new TextDecoder().decode(certBytes),
      new TextDecoder().decode(keyBytes),
    );
    if (problem !== undefined) throw new Failure(`error: ${problem}`);
    return secretOf(
      call,
      name,
      [
        ['tls.crt', certBytes],
        ['tls.key', keyBytes],
      ],
      'kubernetes.io/tls',
    );
  },
});

export const secret: Command = {
  summary: 'Create a secret using a specified subcommand',
  flags: {},
  commands: { 'docker-registry': dockerRegistry, generic, tls },
};
