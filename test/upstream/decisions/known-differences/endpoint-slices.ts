import { zoneShares } from '../../../../pkg/controller/endpointslice/zone-capacity.ts';
import type { Node } from '../../../../pkg/generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../../pkg/generated/types/discovery-v1.ts';
import type { Recording } from '../comparison.ts';
import { inPart } from './in-part.ts';

/** The share by which an endpoint's traffic may exceed its fair share. */
const overloadMax = 0.2;

/** The zones that upstream's hints name, once for each endpoint, by address type. */
function hintedZones({ out }: Recording): readonly (readonly string[])[] {
  const { slices } = out as { readonly slices: readonly EndpointSlice[] | null };
  return ['IPv4', 'IPv6'].map((type) =>
    (slices ?? [])
      .filter(({ addressType }) => addressType === type)
      .flatMap(({ endpoints }) => endpoints ?? [])
      .flatMap(({ hints }) => hints?.forZones?.map(({ name }) => name) ?? []),
  );
}

export const endpointSliceDifferences = [
  {
    reason: 'upstream leaves endpoints in zones that need none, and too few in others',
    applies: inPart('endpointslices', 'hints', (recording: Recording) => {
      const shares = zoneShares((recording.in as { readonly nodes: readonly Node[] }).nodes);
      if ('refusal' in shares) return false;
      return hintedZones(recording).some(
        (zones) =>
          zones.some((zone) => !shares.has(zone)) ||
          [...shares].some(
            ([zone, share]) =>
              zones.filter((one) => one === zone).length < Math.ceil((share * zones.length) / (1 + overloadMax)),
          ),
      );
    }),
  },
];
