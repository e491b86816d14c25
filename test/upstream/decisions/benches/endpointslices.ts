import { endpointSliceController } from '../../../../pkg/controller/endpointslice/endpointslice-controller.ts';
import type { Node, Pod, Service } from '../../../../pkg/generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../../../pkg/generated/types/discovery-v1.ts';
import { sorted } from '../compare.ts';
import { ControllerHarness } from '../controller-harness.ts';
import { comparison, type Bench } from '../comparison.ts';

interface Question {
  readonly service: Service;
  readonly pods: readonly Pod[];
  readonly nodes: readonly Node[];
  readonly maxEndpointsPerSlice: number;
}

interface Answer {
  readonly slices: readonly EndpointSlice[] | null;
  readonly events: readonly unknown[];
  readonly error: string | null;
}

const now = '2026-01-14T12:00:00Z';

const shapeOf = ({ metadata, addressType, ports, endpoints }: EndpointSlice): unknown => ({
  metadata,
  addressType,
  ports: sorted(ports ?? []),
  size: endpoints?.length ?? 0,
});

const endpointsOf = ({ endpoints }: EndpointSlice): readonly Endpoint[] => endpoints ?? [];

/** Upstream iterates over maps, so the assignment of endpoints to slices is arbitrary. */
const allEndpoints = (slices: readonly EndpointSlice[]): readonly string[] =>
  sorted(
    slices.flatMap((slice) =>
      endpointsOf(slice).map(({ hints: _, ...endpoint }) => [slice.addressType, sorted(slice.ports ?? []), endpoint]),
    ),
  );

/** The choice of the endpoint that serves another zone is also arbitrary. */
const allHints = (slices: readonly EndpointSlice[]): readonly string[] =>
  sorted(slices.flatMap((slice) => endpointsOf(slice).map(({ zone, hints }) => [slice.addressType, zone, hints])));

export const comparisons: Bench['comparisons'] = {
  endpointslices: comparison(async (requested: Question, { slices, events, error }: Answer) => {
    // Upstream's function takes the trigger time as an argument. Ours derives it from the Service's creation time.
    const metadata = { ...requested.service.metadata, creationTimestamp: now };
    const service = { ...requested.service, apiVersion: 'v1', kind: 'Service', metadata };
    const play = new ControllerHarness(
      { objects: { services: [service], pods: requested.pods, nodes: requested.nodes } },
      now,
    );
    await play.start(endpointSliceController(requested.maxEndpointsPerSlice));
    await play.stop();
    const [ours, upstreams] = [play.created as unknown as readonly EndpointSlice[], slices ?? []];
    return {
      slices: [sorted(ours.map(shapeOf)), sorted(upstreams.map(shapeOf))],
      endpoints: [allEndpoints(ours), allEndpoints(upstreams)],
      hints: [allHints(ours), allHints(upstreams)],
      events: [sorted(play.events), sorted(events)],
      error: [play.errors[0], error],
    };
  }),
};
