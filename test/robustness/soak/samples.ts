import type { ClusterNode } from '../../../pkg/cluster/model/contracts/node.ts';
import { growthFailures, type NamedTrend, type Point, type Tolerance, trendOf } from './trend.ts';

const tolerances = {
  memoryMb: { absolute: 24, relative: 0.15 },
  descriptors: { absolute: 20, relative: 0.1 },
  mounts: { absolute: 20, relative: 0.1 },
  rules: { absolute: 30, relative: 0.1 },
  diskMb: { absolute: 64, relative: 0.05 },
} as const satisfies Readonly<Record<string, Tolerance>>;

type Measure = keyof typeof tolerances;

/** These follow the pods and Services that exist, so only samples between two churn rounds are comparable. */
export const followsWorkloads = ({ measure, component }: Sample): boolean =>
  measure === 'mounts' || measure === 'rules' || (measure === 'descriptors' && component === 'containerd');

export interface Sample extends Point {
  readonly node: string;
  readonly measure: Measure;
  /** The component; empty for a measure of the node. */
  readonly component: string;
  /** Identifies one run of the component's process, or one boot of the node. */
  readonly instance: string;
}

/** Prints lines of MEASURE VALUE INSTANCE [COMPONENT]. An instance is a start time, in ticks since the host's boot. */
const script = `
started() { awk '{ sub(/.*\\) /, ""); print $20 }' "$1/stat"; }
for p in /proc/[0-9]*; do
  read -r name < $p/comm || continue
  case $name in
    etcd) name=$(tr '\\0' '\\n' < $p/cmdline | sed -n 's/^--name=//p') ;;
    kube* | containerd | node-network | cluster-dns | metrics-server | ingress-*) ;;
    *) continue ;;
  esac
  start=$(started $p)
  echo "memoryMb $(awk '/^RssAnon/ { print $2 / 1024 }' $p/status) $start $name"
  echo "descriptors $(ls $p/fd | wc -l) $start $name"
done 2> /dev/null
boot=$(started /proc/1)
echo "mounts $(wc -l < /proc/self/mountinfo) $boot"
echo "rules $( { iptables-save; nft list ruleset; } 2> /dev/null | wc -l) $boot"
echo "diskMb $(du -sxm /var/lib /var/log 2> /dev/null | awk '{ sum += $1 } END { print sum }') 0"
`;

/** Returns nothing for a node that is down. */
export async function sampleNode(node: ClusterNode, seconds: number): Promise<readonly Sample[]> {
  if (!node.isUp) return [];
  // On a command line, the script would match the patterns by which faults find their processes.
  const { code, stdout } = await node.exec(['sh', '-s'], { input: script }).catch(() => ({ code: 1, stdout: '' }));
  if (code !== 0) return [];
  return stdout.split('\n').flatMap((line) => {
    const [, measure, value, instance = '', component = ''] = /^(\w+) ([\d.]+) (\d+) ?(\S*)$/.exec(line) ?? [];
    // A process that exits while it is measured has empty or zero values.
    if (!(Number(value) > 0) || component === 'kubectl') return [];
    return [{ seconds, node: node.name, measure: measure as Measure, component, instance, value: Number(value) }];
  });
}

export interface SeriesTrend extends NamedTrend {
  readonly measure: Measure;
}

/** Tests each series over its longest instance, because a restart hides a leak. */
export function trendsOf(samples: readonly Sample[]): readonly SeriesTrend[] {
  const series = new Map<string, Map<string, Sample[]>>();
  for (const sample of samples) {
    const name = [sample.node, sample.component, sample.measure].filter((part) => part !== '').join(' ');
    const instances = series.get(name) ?? new Map<string, Sample[]>();
    const points = instances.get(sample.instance) ?? [];
    points.push(sample);
    series.set(name, instances.set(sample.instance, points));
  }
  return [...series.keys()].sort().flatMap((name) => {
    const [points = []] = [...(series.get(name)?.values() ?? [])].sort((a, b) => b.length - a.length);
    const measure = points[0]?.measure;
    return measure === undefined ? [] : [{ name, measure, ...trendOf(points, tolerances[measure]) }];
  });
}

/** Returns a line for each growing series, and for each measure that no series had enough samples of. */
export function trendFailures(trends: readonly SeriesTrend[]): readonly string[] {
  const untested = Object.keys(tolerances).filter(
    (measure) => !trends.some((trend) => trend.measure === measure && trend.verdict !== 'too short'),
  );
  return [...growthFailures(trends), ...untested.map((measure) => `too few samples of ${measure}; run for longer`)];
}
