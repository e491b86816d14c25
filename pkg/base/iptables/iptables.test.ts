import { describe, expect, test } from '@jest/globals';
import { insertion, Iptables, IptablesError, type CommandRunner } from './iptables.ts';

/** Returns fake iptables commands with these results. Other commands fail as not found. */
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

  test('prefers the backend with kube-proxy rules, then the one with the kubelet hint, regardless of rule counts', async () => {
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
    await expect(Iptables.detect(programs({}))).rejects.toThrow('iptables is installed');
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

  test.each([3, 4, 137])('does not add a rule when the existence check fails: code %d', async (code) => {
    const calls: string[][] = [];
    const iptables = new Iptables(
      'nft',
      programs({ 'iptables-nft': { code, stderr: 'another app has the lock' } }, calls),
    );
    const rule = ['-j', 'KUBE-SERVICES'];
    await expect(iptables.ensureJump('nat', 'OUTPUT', rule, 'first')).rejects.toThrow('another app has the lock');
    expect(calls).toHaveLength(1);
  });

  test('one scan finds the nat chains and the missing jumps', async () => {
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
