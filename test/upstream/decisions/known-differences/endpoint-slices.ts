import { zoneShares } from '../../../../pkg/controller/endpointslice/zone-capacity.ts';
import type { Node } from '../../../../pkg/generated/types/core-v1.ts';
import type { EndpointHints } from '../../../../pkg/generated/types/discovery-v1.ts';
import { inPart, sortedItems } from './in-part.ts';

/** The share by which an endpoint's traffic may exceed its fair share. */
const overloadMax = 0.2;

type HintedEndpoint = readonly [addressType: string, zone: string, hints: EndpointHints | null];

/** Reports whether the hints give each zone with nodes enough endpoints, and other zones none. */
function isBalanced(endpoints: readonly HintedEndpoint[], shares: ReadonlyMap<string, number>): boolean {
  return ['IPv4', 'IPv6'].every((type) => {
    const zones = endpoints
      .filter(([addressType]) => addressType === type)
      .flatMap(([, , hints]) => hints?.forZones?.map(({ name }) => name) ?? []);
    const hasEnough = ([zone, share]: readonly [string, number]): boolean =>
      zones.filter((hinted) => hinted === zone).length >= Math.ceil((share * zones.length) / (1 + overloadMax));
    return zones.every((zone) => shares.has(zone)) && [...shares].every(hasEnough);
  });
}

const withoutHintedZones = (endpoints: readonly HintedEndpoint[]): string =>
  JSON.stringify(endpoints.map(([addressType, zone, hints]) => [addressType, zone, hints?.forZones?.length]));

export const endpointSliceDifferences = [
  {
    reason: 'upstream leaves endpoints in zones that need none, and too few in others',
    applies: inPart('endpointslices', 'hints', (upstream, ours, recording) => {
      const shares = zoneShares((recording.in as { readonly nodes: readonly Node[] }).nodes);
      const upstreamEndpoints = sortedItems<HintedEndpoint>(upstream) ?? [];
      const ourEndpoints = sortedItems<HintedEndpoint>(ours) ?? [];
      if ('refusal' in shares || withoutHintedZones(upstreamEndpoints) !== withoutHintedZones(ourEndpoints))
        return false;
      return !isBalanced(upstreamEndpoints, shares) && isBalanced(ourEndpoints, shares);
    }),
  },
];
