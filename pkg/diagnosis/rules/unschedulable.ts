import { quantityToNumber } from '../../api/quantity.ts';
import { podRequests } from '../../api/resources.ts';
import type { Text } from '../model/language.ts';
import type { NodeView, Model } from '../model/model.ts';
import { amountText, freeOn } from '../placement/amounts.ts';
import {
  untoleratedTaint,
  missingLabels,
  failedFilters,
  insufficientResources,
  type Filter,
} from '../placement/filters.ts';
import { smallerRequest } from '../placement/smaller-request.ts';
import type { Workload } from '../model/workloads.ts';
import { joined, availabilityNote } from './rollback.ts';
import { waitsForVolume } from './volumes.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { shownBy, target, timeOf, type Cause, type PodOfWorkload } from './problem.ts';

/** The machine that comes closest to taking a pod, and what keeps the pod away from it. */
interface Closest {
  readonly workload: Workload;
  readonly pod: PodOfWorkload;
  readonly model: Model;
  readonly node: NodeView;
  readonly refusals: readonly Filter[];
}

interface Result {
  readonly sentence: Text;
  readonly reasoning: Text;
  readonly command?: string | undefined;
}

function noRoom({ workload, pod, model, node }: Closest): Result {
  const { name, namespace } = workload;
  const open = model.nodes.filter(
    (other) => !failedFilters(other, pod.pod, model).some((filter) => filter !== 'NodeResourcesFit'),
  );
  const short = insufficientResources(node, pod.pod, model);
  const [resource = 'cpu'] = short;
  const asks = amountText(resource, quantityToNumber({ ...podRequests(pod.pod), pods: '1' }[resource] ?? '0'));
  const free = amountText(resource, Math.max(...open.map((other) => freeOn(other, resource, model))));
  const all = amountText(resource, quantityToNumber(node.object.status?.allocatable?.[resource] ?? '0'));
  const labels = Object.entries(pod.pod.spec?.nodeSelector ?? {}).map((entry) => `\`${entry.join('=')}\``);
  const where: Text =
    labels.length === 0
      ? { en: '', ko: '' }
      : { en: ` on a machine with ${labels.join(' and ')}`, ko: ` ${labels.join(', ')} 노드에서` };
  const others: Text =
    open.length === 1
      ? {
          en: `Only \`${node.name}\` may take it, and has ${free.en === all.en ? `${all.en} in all` : `${free.en} left of ${all.en}`}.`,
          ko: `들어갈 수 있는 노드는 \`${node.name}\`뿐이고, ${free.ko === all.ko ? `모두 ${all.ko}입니다` : `${all.ko} 중 ${free.ko} 남았습니다`}.`,
        }
      : { en: `The most that any machine has left is ${free.en}.`, ko: `가장 여유 있는 노드에 ${free.ko} 남았습니다.` };
  const containers = pod.pod.spec?.containers ?? [];
  const amount = short.length === 1 ? smallerRequest(resource, workload, open, model) : undefined;
  const canChange = ['Deployment', 'StatefulSet', 'DaemonSet'].includes(workload.kind) && containers.length === 1;
  return {
    sentence: { en: 'No machine has room for it', ko: '들어갈 자리가 있는 노드가 없습니다' },
    reasoning: joined(
      {
        en: `\`${name}\` asks for ${asks.en}${where.en}.`,
        ko: `\`${name}\` 파드는${where.ko} ${asks.ko} 자리를 요청합니다.`,
      },
      others,
    ),
    ...(amount !== undefined &&
      canChange && {
        command: kubectlCommand({
          verb: 'set resources',
          operands: [target(workload)],
          flags: { requests: `${resource}=${amount}` },
          namespace,
        }),
      }),
  };
}

function noLabel({ pod, node }: Closest): Result {
  const labels = missingLabels(node, pod.pod);
  const text = labels.join(', ');
  const plain = labels.length > 0 && labels.every((label) => /^[\w./-]+=[\w.-]+$/.test(label));
  const byName = text.startsWith('metadata.name');
  return {
    sentence: {
      en: `No machine has what it asks for: ${text}`,
      ko: `요구하는 노드가 없습니다: ${text}`,
    },
    reasoning: {
      en: `Its pods run only where the machine has the label \`${text}\`, and none has. If \`${node.name}\` is such a machine, say so:`,
      ko: `이 파드는 \`${text}\` 레이블이 있는 노드에서만 실행되는데, 그런 노드가 없습니다. \`${node.name}\` 노드가 맞다면 레이블을 붙이세요:`,
    },
    command:
      plain && !byName
        ? kubectlCommand({ verb: 'label node', operands: [node.name, ...labels], flags: { overwrite: true } })
        : undefined,
  };
}

/** Controllers write these for as long as the machine's condition lasts. */
const written = /^node\.(kubernetes|cloudprovider\.kubernetes)\.io\//;

function closed({ workload, pod, node, model }: Closest): Result {
  const taint = untoleratedTaint(node, pod.pod);
  const text = taint === undefined ? '' : `${taint.key}${taint.value ? `=${taint.value}` : ''}:${taint.effect}`;
  if (taint !== undefined && written.test(taint.key))
    return {
      sentence: {
        en: 'No machine is ready to take it',
        ko: '받을 준비가 된 노드가 없습니다',
      },
      reasoning: {
        en: `Not even \`${node.name}\`, which comes closest: \`${text}\`.`,
        ko: `가장 가까운 \`${node.name}\` 노드도 마찬가지입니다: \`${text}\`.`,
      },
    };
  const tolerations = [
    ...(pod.pod.spec?.tolerations ?? []).filter(({ key = '' }) => !written.test(key)),
    { key: taint?.key ?? '', operator: 'Exists' },
  ];
  const patch = JSON.stringify({ spec: { template: { spec: { tolerations } } } });
  const canChange = ['Deployment', 'StatefulSet', 'DaemonSet'].includes(workload.kind);
  const open = model.nodes.filter((other) => missingLabels(other, pod.pod).length === 0);
  return {
    sentence:
      open.length === 1
        ? {
            en: 'The only machine that it may use is closed to it',
            ko: '쓸 수 있는 유일한 노드가 닫혀 있습니다',
          }
        : {
            en: 'All machines that it may use are closed to it',
            ko: '쓸 수 있는 노드가 모두 닫혀 있습니다',
          },
    reasoning: {
      en: `\`${node.name}\` has the taint \`${text}\`: it takes only pods that tolerate it, and these do not.`,
      ko: `\`${node.name}\` 노드에는 \`${text}\` 테인트가 있어 이를 용인하는 파드만 받는데, 이 파드는 그렇지 않습니다.`,
    },
    command: canChange
      ? kubectlCommand({ verb: 'patch', operands: [target(workload)], flags: { patch }, namespace: workload.namespace })
      : kubectlCommand({ verb: 'taint node', operands: [node.name, `${text}-`] }),
  };
}

function cordoned({ node }: Closest): Result {
  return {
    sentence: {
      en: 'No machine takes new pods, so it waits',
      ko: '새 파드를 받는 노드가 없어 기다립니다',
    },
    reasoning: {
      en: `Somebody closed \`${node.name}\` to new pods (cordon), as one does before work on a machine.`,
      ko: `누군가 \`${node.name}\` 노드에 새 파드 배치를 중지했습니다(cordon). 노드 작업 전에 하는 일입니다.`,
    },
    command: kubectlCommand({ verb: 'uncordon', operands: [node.name] }),
  };
}

const answers: Readonly<Record<Filter, (closest: Closest) => Result>> = {
  NodeUnschedulable: cordoned,
  TaintToleration: closed,
  NodeAffinity: noLabel,
  NodeResourcesFit: noRoom,
};

/** What only the scheduler knows: neighbours, ports, volumes, devices. */
const unknown: Result = {
  sentence: { en: 'No machine takes it', ko: '받아 주는 노드가 없습니다' },
  reasoning: { en: 'The scheduler says why in its own words, below.', ko: '이유는 아래 스케줄러의 메시지에 있습니다.' },
};

const nobody: Result = {
  sentence: { en: 'There is no machine for it', ko: '실행할 노드가 없습니다' },
  reasoning: { en: 'The cluster has no machine yet.', ko: '클러스터에 아직 노드가 없습니다.' },
};

const distance: Readonly<Record<Filter, number>> = {
  NodeResourcesFit: 0,
  NodeUnschedulable: 1,
  TaintToleration: 2,
  NodeAffinity: 3,
};

function answerFor(workload: Workload, pod: PodOfWorkload, model: Model): Result {
  const tried = model.nodes.map((node) => ({ node, refusals: failedFilters(node, pod.pod, model) }));
  // A machine that the pod did not ask for is farther away than one that is full or closed.
  const weight = ({ refusals }: (typeof tried)[number]): number =>
    refusals.length * 10 + Math.max(0, ...refusals.map((filter) => distance[filter]));
  const [closest] = tried.sort((a, b) => weight(a) - weight(b));
  if (closest === undefined) return nobody;
  const [filter] = closest.refusals;
  if (filter === undefined) return unknown;
  const { command, ...answer } = answers[filter]({ workload, pod, model, ...closest });
  // A command that clears one of several obstacles mends nothing.
  return closest.refusals.length === 1 ? { ...answer, command } : answer;
}

/** A pod waits for a machine: what it asks for, and what the machines have. */
export const noMachine: Cause = (workload, model) => {
  const scheduled = ({ pod }: PodOfWorkload) => pod.status?.conditions?.find(({ type }) => type === 'PodScheduled');
  const pod = workload.pods.find(
    (own) =>
      own.nodeName === '' &&
      scheduled(own)?.reason === 'Unschedulable' &&
      !waitsForVolume(scheduled(own)?.message ?? ''),
  );
  if (pod === undefined) return undefined;
  const condition = scheduled(pod);
  const { sentence, reasoning, command } = answerFor(workload, pod, model);
  return {
    key: `no-machine/${workload.id}`,
    ...shownBy(pod, workload),
    sentence,
    reasoning: joined(reasoning, command === undefined ? availabilityNote(workload, pod) : undefined),
    ...(command !== undefined && { command }),
    message: condition?.message ?? '',
    since: timeOf(condition?.lastTransitionTime),
  };
};
