import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { checkFlags } from '../../../pkg/base/flags/check-flags.ts';
import { parseOptions } from '../../../pkg/base/options.ts';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { memberConfig, unprotectedPortWarnings, type MemberConfig } from '../../../pkg/etcd/config.ts';
import { grpcTarget, urlAddress } from '../../../pkg/etcd/url-address.ts';
import { gatherFlags } from '../../../cmd/etcd/command-line.ts';
import { etcdOptions } from '../../../pkg/etcd/flags/options.ts';
import { tools34, tools35 } from '../etcd/test-tools.ts';

function configOf(
  argv: readonly string[],
  environment: Record<string, string> = {},
): { readonly config: MemberConfig; readonly warnings: readonly string[] } {
  const line = gatherFlags(argv, environment, etcdOptions);
  const options = parseOptions({ name: 'etcd', version: '0', description: '', rows: etcdOptions }, line.argv);
  return { config: memberConfig(options), warnings: [...line.warnings, ...checkFlags(options)] };
}

describe('flags', () => {
  test('take precedence over variables; unknown variables are reported', () => {
    const { config, warnings } = configOf(['--max-txn-ops=5'], {
      ETCD_MAX_TXN_OPS: '9',
      ETCD_MAX_REQUEST_BYTES: '777',
      ETCD_NOPE: 'x',
      HOME: '/',
    });
    expect([config.limits.txnOpsMax, config.limits.requestBytesMax]).toEqual([5, 777]);
    expect(warnings).toEqual([
      'the flag --max-txn-ops counts, ETCD_MAX_TXN_OPS is ignored',
      'unrecognized environment variable ETCD_NOPE=x',
    ]);
  });
  test('may name the port 80, which the URL class drops, but must name a port', () => {
    const { listenClientUrls } = configOf(['--listen-client-urls=http://[::1]:80']).config;
    expect(listenClientUrls.map(urlAddress)).toEqual([{ host: '::1', port: 80 }]);
    expect(grpcTarget('http://[::1]:80')).toBe('[::1]:80');
    expect(() => configOf(['--listen-client-urls=http://[::1]'])).toThrow('is not http(s)://host:port');
  });
  test.each(['--', '--peer-'])('%strusted-ca-file is reported for a URL without TLS', (prefix) => {
    const { config } = configOf([`${prefix}trusted-ca-file=/ca`]);
    expect(unprotectedPortWarnings(config)).toEqual([expect.stringContaining('without a certificate; use https')]);
  });
  test('limit the TLS of clients and peers alike', () => {
    const { config } = configOf(['--tls-max-version=TLS1.2', '--cipher-suites=TLS_RSA_WITH_AES_256_CBC_SHA']);
    expect(config.clientTls.protocol).toEqual({ minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2', ciphers: 'AES256-SHA' });
    expect(config.peerTls.protocol).toEqual(config.clientTls.protocol);
  });
  test.each(['--', '--experimental-'])(
    "%speer-skip-client-san-verification ends the check of peers' addresses",
    (prefix) => {
      expect(configOf([]).config.peerTls.verifiesAddress).toBe(true);
      expect(configOf([`${prefix}peer-skip-client-san-verification`]).config.peerTls.verifiesAddress).toBe(false);
    },
  );
  test('may have a single dash, as in Go', () => {
    expect(configOf(['-bcrypt-cost', '5', '-pre-vote=false']).config).toMatchObject({
      client: { bcryptCost: 5 },
      preVote: false,
    });
  });
  test('without effect are reported, and unsupported ones that matter are rejected', () => {
    expect(configOf(['--max-wals=9', '--experimental-enable-lease-checkpoint']).warnings).toEqual([
      '--max-wals is ignored: the WAL is kept back to the oldest snapshot',
      '--experimental-enable-lease-checkpoint is ignored: leases longer than five minutes are always checkpointed',
    ]);
    expect(() => configOf(['--auto-tls'])).toThrow('--auto-tls=true is not supported: use --cert-file and --key-file');
    expect(() => configOf(['--enable-v2'])).toThrow('--enable-v2=true is not supported: the v2 store is not supported');
  });
  test.each([
    [[], { tickMs: 100, heartbeatTicks: 1, electionTicks: 10 }],
    [['--heartbeat-interval=600', '--election-timeout=3000'], { tickMs: 300, heartbeatTicks: 2, electionTicks: 10 }],
    [['--heartbeat-interval=700', '--election-timeout=4200'], { heartbeatTicks: 3, electionTicks: 18 }],
  ])('%j keep ticks short, since the first election waits for a few', (argv, times) => {
    expect(configOf(argv).config).toMatchObject(times);
  });
  test.each([
    [['--tls-min-version=TLS1.1'], '--tls-min-version: "TLS1.1"'],
    [['--tls-min-version=TLS1.3', '--tls-max-version=TLS1.2'], 'above'],
    [['--cipher-suites=TLS_NOPE'], '"TLS_NOPE" is not a cipher suite'],
    [['--client-crl-file=/x'], '--client-crl-file needs --trusted-ca-file'],
    [['--client-cert-allowed-hostname=h'], 'needs --trusted-ca-file'],
    [['--peer-crl-file=/x', '--peer-trusted-ca-file=/ca'], '--peer-crl-file cannot be enforced at http:'],
    [['--bcrypt-cost=3'], '--bcrypt-cost must be from 4 to 31'],
    [['--auto-compaction-mode=never'], '--auto-compaction-mode'],
    [['--auto-compaction-retention=-5h'], '--auto-compaction-retention must not be negative'],
    [['--auto-compaction-mode=revision', '--auto-compaction-retention=-5'], 'must not be negative'],
    [['--election-timeout=300'], '--election-timeout must be at least 5 times'],
  ])('%j are rejected with the reason', (argv, message) => {
    expect(() => configOf(argv)).toThrow(message);
  });
});

/** Flags whose default differs from that of etcd 3.5, with the reason. */
const ownDefaults: Readonly<Record<string, string>> = {
  'snapshot-count': 'a start replays the log since the last snapshot',
  'data-dir': 'upstream writes it as a pattern',
  'max-concurrent-streams': 'upstream writes the name of the number',
  'log-rotation-config-json': 'there is no rotation',
};

for (const tools of [tools34, tools35])
  testWith(hostFeature(`etcd ${tools.release}`, tools.present))(
    `every flag of etcd ${tools.release} is known, and those of 3.5 have its defaults`,
    () => {
      const { stdout, stderr } = spawnSync(tools.etcd, ['--help'], { encoding: 'utf8' });
      const flags = [...`${stdout}${stderr}`.matchAll(/^ {2}--([a-z0-9-]+)(?: '([^']*)')?/gm)].map(
        ([, name = '', fallback = '']) => ({ name, fallback }),
      );
      const rows = new Map(etcdOptions.map((row) => [row.name, row]));
      expect(flags.length).toBeGreaterThan(50);
      expect(flags.filter(({ name }) => !rows.has(name))).toEqual([]);
      // Its help does not show every default.
      if (tools.release === '3.5')
        expect(
          flags.filter(
            ({ name, fallback }) =>
              fallback !== '' && rows.get(name)?.default !== fallback && ownDefaults[name] === undefined,
          ),
        ).toEqual([]);
    },
  );

describe('a configuration file', () => {
  let directory: string;
  beforeEach(() => {
    directory = temporaryDirectory('etcd-config-');
  });
  const write = (text: string): string => {
    const file = path.join(directory, 'etcd.yaml');
    writeFileSync(file, text);
    return `--config-file=${file}`;
  };
  test('replaces flags and variables, and has sections for TLS', () => {
    const flag = write(
      'name: m1\ndata-dir: /var/lib/etcd\ninitial-cluster: m1=http://localhost:2380\nmax-txn-ops: 7\npre-vote: false\nclient-transport-security:\n  cert-file: /c\n  key-file: /k\n  client-cert-auth: true\n  trusted-ca-file: /ca\ngrpc-keepalive-interval: 5000000000\n',
    );
    const { config, warnings } = configOf([flag, '--max-txn-ops=1'], { ETCD_NAME: 'other' });
    expect(config).toMatchObject({
      name: 'm1',
      dataDirectory: '/var/lib/etcd',
      limits: { txnOpsMax: 7 },
      preVote: false,
      clientTls: { certFile: '/c', clientCertAuth: true },
      client: { keepaliveIntervalMs: 5000 },
    });
    expect(warnings).toEqual(['flags other than --config-file are ignored: max-txn-ops']);
  });
  test('reports errors', () => {
    expect(() => configOf([write('nope: 1')])).toThrow('has the unknown setting "nope"');
    expect(() => configOf([write('a: [')])).toThrow('cannot be read as YAML');
    expect(() => configOf(['--config-file=/none/at/all'])).toThrow('cannot be read');
  });
});
