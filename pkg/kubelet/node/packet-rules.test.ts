import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { PacketRules } from './packet-rules.ts';

test('writes the hint and firewall chains once, and again after the tables are flushed', async () => {
  const clock = new VirtualClock();
  const [present, written]: [Set<string>, string[]] = [new Set(), []];
  const iptables = {
    hasRule: (_table: string, from: string) => Promise.resolve(present.has(from)),
    hasChain: (_table: string, chain: string) => Promise.resolve(present.has(chain)),
    restore: (text: string) => {
      written.push(text);
      for (const [, name] of text.matchAll(/^(?::|-I )(\S+)/gm)) present.add(name ?? '');
      return Promise.resolve();
    },
  };
  const controller = new AbortController();
  const running = new PacketRules(iptables, { clock, logger: silentLogger }).run(controller.signal);
  await clock.advanceAsync(600_000);
  expect(written).toHaveLength(1);
  expect(written[0]).toMatch(/^\*mangle\n:KUBE-IPTABLES-HINT - \[0:0\]\nCOMMIT\n\*filter\n:KUBE-FIREWALL - /);
  expect(written[0]).toMatch(/-I INPUT -j KUBE-FIREWALL\n-I OUTPUT -j KUBE-FIREWALL\nCOMMIT\n$/);
  present.delete('KUBE-IPTABLES-HINT');
  await clock.advanceAsync(180_000);
  // The jumps still exist, and duplicates would never be removed.
  expect(written[1]).not.toContain('-I ');
  controller.abort();
  await running;
});
