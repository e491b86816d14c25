import { Counter, reading } from '../../base/metrics/instruments.ts';
import type { Registry } from '../../base/metrics/registry.ts';
import type { FlowController, PriorityLevel } from './flow-controller.ts';
import type { RejectionReason } from './queue-set.ts';

/**
 * Registers the metrics of priority and fairness under upstream's names. Returns the function that counts a rejection.
 */
export function flowMetrics(
  registry: Registry,
  flows: FlowController,
): (level: string, schema: string, rejection: RejectionReason) => void {
  const gauge = (name: string, help: string, value: (level: PriorityLevel) => number): void => {
    registry.register(
      reading('gauge', name, help, () =>
        flows.levels.map((level) => ({ labels: { priority_level: level.spec.name }, value: value(level) })),
      ),
    );
  };
  gauge(
    'apiserver_flowcontrol_current_executing_requests',
    'Requests of each priority level that are executing.',
    ({ set }) => set.executing,
  );
  gauge(
    'apiserver_flowcontrol_current_inqueue_requests',
    'Requests of each priority level that are waiting in a queue.',
    ({ set }) => set.waiting,
  );
  gauge(
    'apiserver_flowcontrol_current_executing_seats',
    'Seats of each priority level that are in use.',
    ({ set }) => set.seatsInUse,
  );
  gauge(
    'apiserver_flowcontrol_current_limit_seats',
    'Current number of seats of each priority level.',
    ({ set }) => set.limit,
  );
  gauge(
    'apiserver_flowcontrol_nominal_limit_seats',
    'Seats of each priority level according to its shares.',
    ({ limits }) => limits.nominal,
  );
  gauge(
    'apiserver_flowcontrol_lower_limit_seats',
    'Seats of each priority level that cannot be lent.',
    ({ limits }) => limits.min,
  );
  gauge(
    'apiserver_flowcontrol_upper_limit_seats',
    'Maximum number of seats of each priority level.',
    ({ limits }) => limits.max,
  );
  gauge(
    'apiserver_flowcontrol_demand_seats_smoothed',
    'Smoothed demand for seats of each priority level.',
    ({ demand }) => demand.smoothed,
  );
  const rejected = new Counter('apiserver_flowcontrol_rejected_requests_total', 'Rejected requests by reason.', [
    'priority_level',
    'flow_schema',
    'reason',
  ]);
  registry.register(rejected);
  return (level, schema, reason) => rejected.add([level, schema, reason]);
}
