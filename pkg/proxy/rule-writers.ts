import { OptionError } from '../base/options.ts';
import { Iptables, runSystemCommand, type IptablesBackend } from '../base/iptables/iptables.ts';
import { IptablesWriter } from './iptables/iptables-writer.ts';
import { IpvsWriter } from './ipvs/ipvs-writer.ts';
import { missingParts, setConnectionTimeouts } from './ipvs/kernel-support.ts';
import { NftablesWriter } from './nftables/nftables-writer.ts';
import type { RuleWriter } from './rule-writer.ts';
import type { ProxySettings } from './settings.ts';
import type { IpFamily } from '../base/ip-address.ts';

export interface RuleWriters {
  readonly families: readonly IpFamily[];
  readonly writerOf: (family: IpFamily) => RuleWriter;
  /** Name of the backend, for the log. */
  readonly backend: string;
}

const run = runSystemCommand;

async function removeLeftovers(writer: RuleWriter): Promise<void> {
  if (await writer.hasLeftovers()) await writer.remove();
}

async function checkIpvs({ ipvs }: ProxySettings): Promise<void> {
  const missing = await missingParts(ipvs.scheduler, run);
  if (missing.length > 0)
    throw new OptionError(
      `mode: ipvs is not supported on this host (missing: ${missing.join(', ')}); use iptables or nftables`,
    );
  await setConnectionTimeouts(ipvs, run);
}

const ofNftables = (family: IpFamily): RuleWriter => new NftablesWriter(run, family);

/** Detects the host's iptables backend. Returns undefined if there is none and `isOptional` is set. */
async function iptablesBackend(chosen: string, isOptional: boolean): Promise<IptablesBackend | undefined> {
  if (chosen !== 'auto') return chosen as IptablesBackend;
  return Iptables.detect().catch((err: unknown) => {
    if (isOptional) return undefined;
    throw err;
  });
}

async function familiesOf(backend: IptablesBackend): Promise<readonly IpFamily[]> {
  return (await new Iptables(backend, run, 'IPv6').isUsable()) ? ['IPv4', 'IPv6'] : ['IPv4'];
}

/** Removes the rules of all proxy modes, including upstream's. */
export async function removeAllRules({ ipvs }: ProxySettings, chosen: string): Promise<void> {
  if (await new NftablesWriter(run, 'IPv4').isUsable())
    for (const family of ['IPv4', 'IPv6'] as const) await removeLeftovers(ofNftables(family));
  const backend = await iptablesBackend(chosen, true);
  if (backend === undefined) return;
  for (const family of await familiesOf(backend)) {
    const iptables = new Iptables(backend, run, family);
    await removeLeftovers(new IptablesWriter(iptables));
    await removeLeftovers(new IpvsWriter(ipvs, iptables, run, family));
  }
}

/**
 * Returns the rule writers for the selected mode, after removing the rules of the other modes: both would otherwise
 * process the same packets.
 */
export async function ruleWriters(settings: ProxySettings, chosen: string): Promise<RuleWriters> {
  const { mode, ipvs } = settings;
  const backend = await iptablesBackend(chosen, mode === 'nftables');
  const hasNft = await new NftablesWriter(run, 'IPv4').isUsable();
  if (mode === 'nftables' && !hasNft)
    throw new OptionError('mode: nftables requires the nft command and a kernel with nf_tables; use iptables');
  if (mode === 'ipvs') await checkIpvs(settings);
  if (mode !== 'nftables' && hasNft)
    for (const family of ['IPv4', 'IPv6'] as const) await removeLeftovers(ofNftables(family));
  if (backend === undefined) return { families: ['IPv4', 'IPv6'], writerOf: ofNftables, backend: 'nft' };

  const ofIptables = (family: IpFamily): RuleWriter => new IptablesWriter(new Iptables(backend, run, family));
  const ofIpvs = (family: IpFamily): RuleWriter =>
    new IpvsWriter(ipvs, new Iptables(backend, run, family), run, family);
  const families = await familiesOf(backend);
  for (const family of families) {
    if (mode === 'ipvs' || mode === 'nftables') await removeLeftovers(ofIptables(family));
    if (mode !== 'ipvs') await removeLeftovers(ofIpvs(family));
  }
  if (mode === 'nftables') return { families: ['IPv4', 'IPv6'], writerOf: ofNftables, backend: 'nft' };
  return mode === 'ipvs'
    ? { families, writerOf: ofIpvs, backend: `ipvs with iptables-${backend}` }
    : { families, writerOf: ofIptables, backend: `iptables-${backend}` };
}
