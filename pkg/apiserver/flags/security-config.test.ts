import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { parseOptions, type Options } from '../../base/options.ts';
import { readFeatures } from '../../api/features/read-features.ts';
import { optionRows } from './options.ts';
import { sharedConfig } from './shared-config.ts';
import {
  auditConfig,
  authenticationConfig,
  authorizationConfig,
  nodePorts,
  securityWarnings,
  servingConfig,
} from './security-config.ts';

const given = (...argv: readonly string[]): Options =>
  parseOptions({ name: 'kube-apiserver', version: '', description: '', rows: optionRows }, argv);
const tls = ['--tls-cert-file=c', '--tls-private-key-file=k'];

describe('feature gates', () => {
  const check = (text: string): readonly string[] =>
    readFeatures(given(`--feature-gates=${text}`).map('feature-gates'), '1.36').warnings;
  test('defaults are accepted; other values of known gates have no effect and cause a warning', () => {
    expect(check('SizeBasedListCostEstimate=true')).toEqual([]);
    expect(check('SizeBasedListCostEstimate=false')).toEqual([
      '--feature-gates=SizeBasedListCostEstimate=false has no effect: this server is built with SizeBasedListCostEstimate=true',
    ]);
    expect(check('AllBeta=true')).toHaveLength(1);
  });
  test('a beta feature that is off can be turned on', () => {
    const gates = readFeatures(new Map([['DRADeviceTaintRules', 'true']]), '1.36');
    expect([gates.features.overrides, gates.warnings]).toEqual([{ DRADeviceTaintRules: true }, []]);
    expect(readFeatures(new Map([['DRADeviceTaintRules', 'false']]), '1.36').features.overrides).toEqual({});
  });
  test('unknown and locked gates are rejected', () => {
    expect(() => check('Nope=true')).toThrow('unrecognized feature gate: Nope');
    expect(() => check('APIServerTracing=false')).toThrow(
      'cannot set feature gate APIServerTracing to false, feature is locked to true',
    );
    expect(() => check('APIServerTracing=maybe')).toThrow('invalid value of APIServerTracing=maybe');
  });
});

test.each([
  ['networking.k8s.io/v1beta1', '1.36', '1.37'],
  ['storagemigration.k8s.io/v1', '1.37', '1.36'],
])('enabling %s works in %s and causes a warning in %s', (name, served, unserved) => {
  const warnings = (version: string): readonly string[] =>
    securityWarnings(given('--anonymous-auth=false', `--runtime-config=${name}=true`), version as KubernetesVersion);
  expect(warnings(served)).toEqual([]);
  expect(warnings(unserved)).toEqual([expect.stringContaining(`does not have that API in Kubernetes ${unserved}`)]);
});

test('conflicting authentication and authorization flags are rejected', () => {
  expect(() => authenticationConfig(given('--oidc-groups-claim=g'))).toThrow(
    '--oidc-groups-claim needs --oidc-issuer-url',
  );
  expect(
    authenticationConfig(
      given(
        '--oidc-issuer-url=https://x',
        '--oidc-client-id=c',
        '--oidc-required-claim=a=b',
        '--oidc-required-claim=c=d',
      ),
    ).oidc,
  ).toMatchObject({
    issuerUrl: 'https://x',
    clientId: 'c',
    usernameClaim: 'sub',
    signingAlgorithms: ['RS256'],
    requiredClaims: new Map([
      ['a', 'b'],
      ['c', 'd'],
    ]),
  });
  expect(() =>
    authenticationConfig(
      given('--authentication-token-webhook-config-file=f', '--authentication-token-webhook-version=v2'),
    ),
  ).toThrow('must be one of v1, v1beta1');
  expect(authorizationConfig(given()).authorizationModes).toEqual(['AlwaysAllow']);
  expect(authorizationConfig(given('--authorization-config=f'))).toMatchObject({
    authorizationModes: [],
    authorization: { file: 'f' },
  });
  expect(() => authorizationConfig(given('--authorization-config=f', '--authorization-mode=RBAC'))).toThrow(
    'cannot be used together',
  );
});

test.each([
  [[], false, 1],
  [['--authorization-mode=RBAC,AlwaysAllow'], false, 1],
  [['--anonymous-auth=false'], false, 0],
  [['--authorization-mode=Node,RBAC'], true, 0],
  [['--authorization-mode=RBAC', '--anonymous-auth=false'], false, 0],
  [['--authorization-config=f'], true, 0],
])('with %j anonymous requests are served: %j', (flags, served, warnings) => {
  expect(authenticationConfig(given(...flags)).anonymous).toBe(served);
  expect(securityWarnings(given(...flags), '1.36')).toHaveLength(warnings);
});

test("the audit log has upstream's defaults, and needs a policy", () => {
  expect(auditConfig(given())).toBeUndefined();
  expect(auditConfig(given('--audit-log-path=l'))).toBeUndefined();
  expect(securityWarnings(given('--anonymous-auth=false', '--audit-log-path=l'), '1.36')).toEqual([
    expect.stringContaining('no events will be recorded'),
  ]);
  expect(
    auditConfig(given('--audit-policy-file=p', '--audit-log-path=l', '--audit-webhook-config-file=w')),
  ).toMatchObject({
    log: {
      mode: 'blocking',
      format: 'json',
      batch: { bufferMax: 10_000, batchMax: 1 },
      rotation: { bytesMax: 100 * 1024 * 1024, backupsMax: 100, ageMsMax: 366 * 86_400_000 },
    },
    webhook: {
      mode: 'batch',
      batch: { batchMax: 400, waitMs: 30_000, throttle: { perSecond: 10, burst: 15 } },
      initialBackoffMs: 10_000,
    },
  });
});

test('serving flags are parsed, and errors name the flag', () => {
  const serving = servingConfig(
    given(
      ...tls,
      '--tls-sni-cert-key=/a.crt,/a.key',
      '--tls-sni-cert-key=/b.crt,/b.key:*.b.example.com,b.example.com',
      '--tls-min-version=VersionTLS13',
      '--tls-cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
      '--request-timeout=5s',
    ),
  );
  expect(serving).toMatchObject({
    requestTimeoutMs: 5000,
    limits: { minVersion: 'TLSv1.3', ciphers: 'ECDHE-RSA-AES128-GCM-SHA256' },
    named: [
      { certFile: '/a.crt', keyFile: '/a.key', names: [] },
      { certFile: '/b.crt', keyFile: '/b.key', names: ['*.b.example.com', 'b.example.com'] },
    ],
  });
  expect(() => servingConfig(given(...tls, '--tls-cipher-suites=NOPE'))).toThrow('NOPE is not supported');
  expect(() => servingConfig(given(...tls, '--tls-min-version=1'))).toThrow('unknown tls version');
  expect(() => servingConfig(given(...tls, '--goaway-chance=1'))).toThrow('--goaway-chance');
  expect(() => servingConfig(given(...tls, '--tls-sni-cert-key=/a.crt'))).toThrow('--tls-sni-cert-key');
});

test.each(['30000', '0-1', '2-1', '1-65536'])('rejects the node port range %s', (range) => {
  expect(() => nodePorts(range)).toThrow('is not a range');
});

test.each(['--oidc-required-claim=team=a', '--oidc-signing-algs=ES256'])('%s is not ignored beside a file', (flag) => {
  expect(() => authenticationConfig(given('--authentication-config=f', flag))).toThrow('needs --oidc-issuer-url');
});

test('privileged containers need --allow-privileged', () => {
  expect(sharedConfig(given()).features.allowsPrivileged).toBe(false);
  expect(sharedConfig(given('--allow-privileged')).features.allowsPrivileged).toBe(true);
});
