import { canonicalQuantity, isQuantity } from '../../api/quantity.ts';
import { createGenerated } from '../changes/create-generated.ts';
import { dryRunOf } from '../changes/dry-run.ts';
import { lateResultPrinter } from '../changes/result-printer.ts';
import type { Call, Command } from '../command.ts';
import { isExpected, rejectIf } from '../failure.ts';
import { fileFlags, printFlags, recordFlags, writeFlags } from '../flags/flag-sets.ts';
import { int, on, text } from '../flags/flag.ts';
import { type FoundObject, forEachObject } from '../objects/read-objects.ts';
import { versionOf } from '../server/kind.ts';
import { type KubeObject } from '../server/object.ts';

/** Parses a utilization such as `80%`, or an average value such as `500m`. A bare number is in millicores or Mi. */
function metric(name: 'cpu' | 'memory', given: string): object {
  const goal = given.trim();
  if (goal.endsWith('%')) {
    const share = goal.slice(0, -1);
    rejectIf([!/^\d+$/.test(share) || Number(share) === 0, `invalid percentage value: ${share}`]);
    return { type: 'Resource', resource: { name, target: { type: 'Utilization', averageUtilization: Number(share) } } };
  }
  const amount = /^[\d.]+$/.test(goal) ? `${goal}${name === 'cpu' ? 'm' : 'Mi'}` : goal;
  rejectIf([!isQuantity(amount), `invalid resource ${name} value: ${goal}`]);
  return {
    type: 'Resource',
    resource: { name, target: { type: 'AverageValue', averageValue: canonicalQuantity(amount) } },
  };
}

function metricsOf({ flags }: Call): readonly object[] {
  const share = flags.int('cpu-percent', -1);
  rejectIf([share > 0 && flags.isSet('cpu'), '--cpu-percent and --cpu are mutually exclusive']);
  const [cpu, memory] = [share > 0 ? `${share}%` : flags.text('cpu', ''), flags.text('memory', '')];
  return [...(cpu === '' ? [] : [metric('cpu', cpu)]), ...(memory === '' ? [] : [metric('memory', memory)])];
}

/** After any error, upstream retries with autoscaling/v1 if the only metric is a CPU percentage. */
function rejectUnlessV1Compatible({ flags }: Call): void {
  const cpu = flags.text('cpu', '').trim();
  const message = 'failed to create autoscaling/v2 HPA and the configuration is incompatible with autoscaling/v1';
  rejectIf(
    [cpu === '', `${message}: empty input`],
    [flags.isSet('memory') || !cpu.endsWith('%'), `${message}: %!w(<nil>)`],
  );
}

async function run(call: Call): Promise<undefined> {
  const { flags, namespace } = call;
  const [min, max] = [flags.int('min', -1), flags.int('max', -1)];
  const print = await lateResultPrinter(call, true);
  rejectIf(
    [max < 1, `--max=MAXPODS is required and must be at least 1, max: ${max}`],
    [max < min, `--max=MAXPODS must be larger or equal to --min=MINPODS, max: ${max}, min: ${min}`],
  );
  const metrics = metricsOf(call);
  const create = async (autoscaler: KubeObject, version: string): Promise<void> => {
    const resource = `horizontalpodautoscalers.${version}.autoscaling`;
    const created = await createGenerated(call, resource, autoscaler, 'kubectl-autoscale');
    print(created, dryRunOf(call) === 'client' ? 'created' : 'autoscaled');
  };
  const autoscaleOne = async ({ kind, name }: FoundObject): Promise<void> => {
    const resource = `${kind.group}/${kind.version}, Resource=${kind.plural}`;
    rejectIf([
      !kind.subresources.includes('scale'),
      `cannot autoscale a ${kind.kind}: could not find scale subresource for ${resource} in discovery information`,
    ]);
    const autoscaler = {
      kind: 'HorizontalPodAutoscaler',
      apiVersion: 'autoscaling/v2',
      metadata: { name: flags.text('name', '') || name, ...(flags.isSet('namespace') && { namespace }) },
      spec: {
        scaleTargetRef: { kind: kind.kind, name, apiVersion: versionOf(kind) },
        ...(min > 0 && { minReplicas: min }),
        maxReplicas: max,
        ...(metrics.length > 0 && { metrics }),
      },
    };
    try {
      await create(autoscaler, 'v2');
    } catch (err) {
      if (!isExpected(err)) throw err;
      const { metrics: _, ...spec } = autoscaler.spec;
      rejectUnlessV1Compatible(call);
      await create({ ...autoscaler, apiVersion: 'autoscaling/v1', spec }, 'v1');
    }
  };
  const count = await forEachObject(call, autoscaleOne, { asWritten: true });
  rejectIf([count === 0, 'no objects passed to autoscale']);
  return undefined;
}

export const autoscale: Command = {
  summary: 'Auto-scale a deployment, replica set, stateful set, or replication controller',
  names: 'objects',
  usage: '(-f FILENAME | TYPE NAME | TYPE/NAME) [--min=MINPODS] --max=MAXPODS [--cpu=CPU] [--memory=MEMORY]',
  writes: true,
  required: ['max'],
  flags: {
    ...fileFlags,
    ...printFlags,
    ...writeFlags,
    ...recordFlags,
    cpu: text(),
    'cpu-percent': {
      ...int(),
      deprecated:
        "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' for milliCPU).",
    },
    max: int(),
    memory: text(),
    min: int(),
    name: text(),
    'save-config': on(),
  },
  run,
};
