import { describe, expect, test } from '@jest/globals';
import { insertion, Iptables, IptablesError, type CommandRunner } from './iptables.ts';

/** Returns a stand-in for the iptables programs with these results; other programs fail as missing. */
function programs(
  responses: Readonly<Record<string, { readonly code?: number; readonly stdout?: string; readonly stderr?: string }>>,
  calls: string[][] = [],
): CommandRunner {
  return (command, args) => {
    calls.push([command, ...args]);
    const response = responses[command];
    if (response === undefined) return Promise.reject(new IptablesError('missing-program', `cannot run ${command}`));
    return Promise.resolve({ code: 0, stdout: '', stderr: '', ...response });
  };
}

describe('Iptables', () => {
  test('selects the backend with more rules, nft when both are empty', async () => {
    const rules = { stdout: '*filter\n-A INPUT -j ACCEPT\nCOMMIT\n' };
    expect(await Iptables.detect(programs({ 'iptables-nft-save': {}, 'iptables-legacy-save': rules }))).toBe('legacy');
    expect(await Iptables.detect(programs({ 'iptables-nft-save': rules, 'iptables-legacy-save': rules }))).toBe('nft');
    expect(await Iptables.detect(programs({ 'iptables-legacy-save': {} }))).toBe('legacy');
  });

  test('selects the backend that kube-proxy has used since the boot, or else that of the hint, however many rules the other one has', async () => {
    const rules = { stdout: '*filter\n-A INPUT -j DOCKER-USER\n-A FORWARD -j DOCKER-USER\nCOMMIT\n' };
    const hint = { stdout: '*mangle\n:KUBE-IPTABLES-HINT - [0:0]\nCOMMIT\n' };
    const services = { stdout: `${rules.stdout}*nat\n:KUBE-SERVICES - [0:0]\nCOMMIT\n` };
    expect(await Iptables.detect(programs({ 'iptables-nft-save': rules, 'iptables-legacy-save': hint }))).toBe(
      'legacy',
    );
    expect(await Iptables.detect(programs({ 'iptables-nft-save': services, 'iptables-legacy-save': hint }))).toBe(
      'nft',
    );
  });

  test('throws when neither backend is available', async () => {
    await expect(Iptables.detect(programs({}))).rejects.toThrow('is the package iptables installed');
  });

  test('the error of a rejected transaction contains the faulty line', async () => {
    const iptables = new Iptables(
      'legacy',
      programs({ 'iptables-legacy-restore': { code: 1, stderr: 'iptables-restore: line 2 failed' } }),
    );
    await expect(iptables.restore('*nat\n-A NO-SUCH -j ACCEPT\nCOMMIT\n')).rejects.toThrow('"-A NO-SUCH -j ACCEPT"');
  });

  test('lists user-defined chains only', async () => {
    const iptables = new Iptables(
      'nft',
      programs({
        'iptables-nft-save': {
          stdout: '*nat\n:PREROUTING ACCEPT [0:0]\n:KUBE-SERVICES - [0:0]\n-A PREROUTING -j KUBE-SERVICES\nCOMMIT\n',
        },
      }),
    );
    expect(await iptables.chains('nat')).toEqual(['KUBE-SERVICES']);
  });

  test('an existing jump is not added again', async () => {
    const calls: string[][] = [];
    await new Iptables('nft', programs({ 'iptables-nft': {} }, calls)).ensureJump(
      'nat',
      'OUTPUT',
      ['-j', 'KUBE-SERVICES'],
      'first',
    );
    expect(calls.map((words) => words[6])).toEqual(['OUTPUT']);
    expect(calls[0]).toContain('-C');
  });

  test.each([3, 4, 137])('a rule that could not be looked for is not added: code %d', async (code) => {
    const calls: string[][] = [];
    const iptables = new Iptables(
      'nft',
      programs({ 'iptables-nft': { code, stderr: 'another app has the lock' } }, calls),
    );
    const rule = ['-j', 'KUBE-SERVICES'];
    await expect(iptables.ensureJump('nat', 'OUTPUT', rule, 'first')).rejects.toThrow('another app has the lock');
    expect(calls).toHaveLength(1);
  });

  test('one look finds the chains of nat, and the jumps that are missing', async () => {
    const stdout = [
      ...['*filter', ':INPUT ACCEPT [0:0]', ':KUBE-FIREWALL - [0:0]'],
      ...['-A INPUT -m comment --comment "a firewall" -j KUBE-FIREWALL', 'COMMIT'],
      ...['*nat', ':OUTPUT ACCEPT [0:0]', ':KUBE-SVC-A - [0:0]', 'COMMIT', '*mangle', ':OTHER - [0:0]', 'COMMIT', ''],
    ].join('\n');
    const iptables = new Iptables('nft', programs({ 'iptables-nft-save': { stdout }, 'iptables-nft': {} }));
    const jump = (from: string) =>
      ({ table: 'filter', from, rule: ['-m', 'comment', '--comment', 'a firewall', '-j', 'KUBE-FIREWALL'] }) as const;
    const { nat, missing } = await iptables.survey([jump('INPUT'), jump('OUTPUT')]);
    expect([nat, missing.map(insertion)]).toEqual([
      ['KUBE-SVC-A'],
      ['-I OUTPUT -m comment --comment "a firewall" -j KUBE-FIREWALL'],
    ]);
  });
});
