import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  create,
  drawSteps,
  type HistoryStep,
  hurry,
  patch,
  remove,
  setLabels,
  setSpec,
  start,
  stop,
} from '../history.ts';
import { anyNode, anyPod, createNode, labels, podMishaps, podSpec, zoneLabel } from './shared-steps.ts';

const portLists: readonly (readonly JsonObject[])[] = [
  [{ port: 80 }],
  [{ port: 80, targetPort: 'http' }],
  [
    { name: 'a', port: 80, targetPort: 'http', appProtocol: 'http' },
    { name: 'b', port: 53, protocol: 'UDP' },
  ],
  [
    { name: 'a', port: 80, targetPort: 'absent' },
    { name: 'b', port: 81 },
  ],
];
const distributions = ['PreferClose', 'PreferSameZone', 'PreferSameNode', null];

function createService(dice: Dice): HistoryStep {
  const headless = { clusterIP: 'None', ...dice.some({ ports: null, ipFamilyPolicy: 'PreferDualStack' }) };
  const spec = {
    selector: labels,
    ports: dice.pick(portLists),
    ...dice.some({ publishNotReadyAddresses: true, trafficDistribution: dice.pick(distributions) }, 0.4),
    ...(dice.chance(0.3) && headless),
  };
  return create('Service', 'web', { spec }, { labels: { team: 'a' } });
}

/** The annotation `ips` has the addresses that the kubelet reports. */
function createPod(dice: Dice, index: number): HistoryStep {
  const ipv4 = `192.0.2.${index + 1}`;
  const ipv6 = `2001:db8::${index + 1}`;
  const names = dice.some({ hostname: `host${index}`, subdomain: dice.pick(['web', 'web', 'other']) }, 0.5);
  const ports = dice.subset([{ name: 'http', containerPort: dice.pick([8080, 8080, 9090]) }], 0.8);
  const spec = podSpec(
    { nodeName: `$ns-n${dice.int(0, 2)}`, restartPolicy: dice.pick(['Always', 'Never']), ...names },
    { ports },
  );
  const annotations = { ips: dice.pick([ipv4, ipv4, `${ipv4},${ipv6}`, ipv6]) };
  return create('Pod', `p${index}`, { spec }, { labels, annotations });
}

function manualSubsets(dice: Dice): readonly JsonObject[] {
  const first = {
    addresses: [{ ip: '192.0.2.50', hostname: 'h' }, ...dice.subset([{ ip: '2001:db8::50' }])],
    ports: [{ port: 80 }],
    ...dice.some({ notReadyAddresses: [{ ip: '192.0.2.51' }] }, 0.5),
  };
  const second = {
    addresses: [{ ip: dice.pick(['192.0.2.50', '192.0.2.52']) }],
    ports: [{ port: dice.pick([80, 81]) }],
  };
  return dice.subset([first, second], 0.7);
}

export function endpoints(dice: Dice): readonly HistoryStep[] {
  const setting = (): JsonObject =>
    dice.pick([
      { ports: dice.pick(portLists) },
      { trafficDistribution: dice.pick(distributions) },
      { publishNotReadyAddresses: dice.chance(0.5) },
      { selector: dice.pick([null, labels, { app: 'other' }]) },
      { type: 'ExternalName', externalName: 'example.test' },
    ]);
  const manageByHand = (): readonly HistoryStep[] => {
    const metadata = dice.some({
      labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' },
      annotations: { note: 'a' },
    });
    return [
      setSpec('Service', 'web', { selector: null }),
      patch('Endpoints', 'web', { subsets: manualSubsets(dice), metadata }),
    ];
  };
  return [
    ...hurry(createNode(0), createNode(1), createNode(2), ...[0, 1, 2].map((index) => createPod(dice, index))),
    createService(dice),
    start,
    ...drawSteps(dice, 11, [
      [2, () => start],
      [2, () => stop],
      ...podMishaps(dice),
      [2, () => remove('Pod', anyPod(dice))],
      [2, () => createPod(dice, dice.int(0, 4))],
      [6, () => setSpec('Service', 'web', setting())],
      [1, () => setLabels('Service', 'web', { team: dice.pick(['b', null]) })],
      [1, () => dice.pick([remove('EndpointSlice', dice.int(0, 2)), remove('Endpoints', 'web')])],
      [1, () => [remove('Service', 'web'), createService(dice)]],
      [1, () => patch('Endpoints', 'web', { subsets: manualSubsets(dice) })],
      [1, manageByHand],
      [1, () => setLabels('Node', anyNode(dice), { [zoneLabel]: dice.pick(['$ns-z2', null]) })],
    ]),
  ];
}
