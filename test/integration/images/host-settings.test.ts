import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { X509Certificate } from 'node:crypto';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { hostCaBundle } from '../../../pkg/cluster/images/outbound/host-cas.ts';
import { hostCredentials, hostLogins } from '../../../pkg/cluster/images/outbound/host-credentials.ts';
import { invokingUser } from '../../../pkg/cluster/host/host-user.ts';

const home = temporaryDirectory('host-settings-');
chmodSync(home, 0o755);

function write(name: string, content: string | Buffer): string {
  const file = path.join(home, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content, { mode: 0o755 });
  return file;
}

const helper = `#!/bin/sh
read -r server
case $server in
  https://index.docker.io/v1/) echo "{\\"Username\\":\\"$(id -u)\\",\\"Secret\\":\\"$HOME\\"}" ;;
  listed.test) echo '{"Username":"u","Secret":"listed"}' ;;
  token.test) echo '{"Username":"<token>","Secret":"refresh"}' ;;
  *) echo 'credentials not found in native keychain'; exit 1 ;;
esac`;

beforeAll(() => {
  write('.local/bin/docker-credential-mock', helper);
  const auths = { 'https://index.docker.io/v1/': {}, 'https://file.test/v2/': { auth: btoa('u:p:q') } };
  const credHelpers = { 'token.test': 'mock', 'broken.test': 'absent' };
  write('.docker/config.json', `\uFEFF${JSON.stringify({ credsStore: 'mock', auths, credHelpers })}`);
});

test('logins come from the store, from helpers and from the file', async () => {
  const user = { home, env: { HOME: home, PATH: `${home}/.local/bin:${process.env['PATH']}` } };
  expect(await hostLogins(['docker.io', 'file.test', 'listed.test', 'token.test', 'broken.test'], user)).toEqual({
    'docker.io': { username: String(process.getuid?.()), password: home },
    'file.test': { username: 'u', password: 'p:q' },
    'listed.test': { username: 'u', password: 'listed' },
    'token.test': { username: '', password: '', identitytoken: 'refresh' },
  });
  expect(await hostCredentials('other.test', user)).toBeUndefined();
  const env = { DOCKER_AUTH_CONFIG: JSON.stringify({ auths: { 'file.test': { auth: btoa('ci:job') } } }) };
  expect(await hostCredentials('file.test', { home, env })).toEqual({ username: 'ci', password: 'job' });
});

test("under sudo, the invoking user's helper runs as that user", async () => {
  const [uid, gid] = process.getuid?.() === 0 ? [65534, 65534] : [process.getuid?.(), process.getgid?.()];
  const env = { SUDO_USER: 'dev', SUDO_UID: `${uid}`, SUDO_GID: `${gid}`, HOME: '/root', PATH: '/usr/bin:/bin' };
  const passwd = write('passwd', `dev:x:${uid}:${gid}::${home}:/bin/sh\n`);
  const login = await hostCredentials('docker.io', invokingUser(env, true, passwd));
  expect(login).toEqual({ username: `${uid}`, password: home });
  expect(invokingUser(env, false, passwd)).toEqual({ home: '/root', env });
});

testWith(installed('openssl'))(
  'the bundle has the CAs of the variables, of certs.d and of --ca in any encoding, but no key',
  async () => {
    const made = ['file', 'extra', 'certs', 'crlf', 'der', 'utf16'].map(async (name) => {
      const [key, cert] = [path.join(home, `${name}.key`), path.join(home, `${name}.pem`)];
      const flags = ['-x509', '-newkey', 'ed25519', '-nodes', '-subj', `/CN=${name}`, '-keyout', key, '-out', cert];
      await mustRun('openssl', ['req', ...flags]);
      return readFileSync(cert, 'utf8');
    });
    const pems = await Promise.all(made);
    const [file = '', extra = '', certs = '', crlf = '', der = '', utf16 = ''] = pems;
    write('.docker/certs.d/r.test/ca.crt', certs);
    const env = { HOME: home, SSL_CERT_FILE: write('a', file), NODE_EXTRA_CA_CERTS: write('b', extra) };
    const bundle = await hostCaBundle(env, [
      write('c', (readFileSync(path.join(home, 'crlf.key'), 'utf8') + crlf).replaceAll('\n', '\r\n')),
      write('d', new X509Certificate(der).raw),
      write('e', Buffer.from(`\uFEFF${utf16}`, 'utf16le')),
    ]);
    expect(pems.filter((pem) => !bundle.includes(pem))).toEqual([]);
    expect(bundle).not.toContain('PRIVATE KEY');
    await expect(hostCaBundle(env, [path.join(home, 'der.key')])).rejects.toThrow(/cannot read a CA certificate from/);
  },
);
