import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ReadableLimits } from '../cgroups/cgroup-tree.ts';
import type { LimitFiles } from '../cgroups/limit-files.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import type { ContainerResize } from '../pod/container-resize.ts';
import { podUidLabel, podUid } from '../contracts/labels.ts';
import { type ContainerAmounts, containerResources, type ResourceRules } from '../pod/resources.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';

export interface PodResizerDeps {
  readonly cri: Pick<ContainerRuntime, 'updateContainerResources' | 'listContainerStats'>;
  readonly cgroups: Pick<PodCgroups, 'limits' | 'read' | 'set' | 'usage' | 'throttle'>;
  readonly cache: Pick<RuntimeCache, 'inspectAgain'>;
  readonly rules: ResourceRules;
  readonly limitFiles: Pick<LimitFiles, 'resize'>;
}

type Part = 'memory' | 'cpu';
/** No limit counts as infinite. */
const size = (limit: number): number => (limit === 0 ? Infinity : limit);

/**
 * Returns the increase of the limit, or of the request if the limit does not change. Infinity - Infinity is NaN, which
 * counts as no change.
 */
const change: Readonly<Record<Part, (resize: ContainerResize) => number>> = {
  memory: ({ from, to }) =>
    size(to.memoryLimitBytes) - size(from.memoryLimitBytes) || to.memoryRequestBytes - from.memoryRequestBytes,
  cpu: ({ from, to }) => size(to.cpuLimitMilli) - size(from.cpuLimitMilli) || to.cpuRequestMilli - from.cpuRequestMilli,
};

/** Sorts decreases first, so that the containers together never exceed the pod's limit. */
function inOrder(resizes: readonly ContainerResize[], part: Part): readonly ContainerResize[] {
  return resizes
    .map((resize) => ({ resize, by: change[part](resize) }))
    .filter(({ by }) => by !== 0)
    .sort((a, b) => a.by - b.by)
    .map(({ resize }) => resize);
}

/**
 * Resizes running containers and their pod's cgroup. The pod's limits increase before its containers' and decrease
 * after them: the kernel rejects a CPU quota above the parent's, and the pod could run out of memory.
 */
export class PodResizer {
  readonly #deps: PodResizerDeps;
  constructor(deps: PodResizerDeps) {
    this.#deps = deps;
  }

  /**
   * Applies the differences to the current limits. Rejects at the first failed step; completed steps were reported to
   * `done`. Memory limits below the current usage are rejected before anything changes.
   */
  async apply(
    pod: Pod,
    resizes: readonly ContainerResize[],
    done: (resize: ContainerResize, amounts: ContainerAmounts) => Promise<void>,
  ): Promise<void> {
    const { cgroups } = this.#deps;
    const [wanted, present] = [cgroups.limits(pod), await cgroups.read(pod)];
    if (
      resizes.length === 0 &&
      wanted.cpuShares === present.cpuShares &&
      wanted.cpuQuotaUs === present.cpuQuotaUs &&
      wanted.memoryBytes === present.memoryBytes
    )
      return cgroups.throttle(pod);
    await this.#assertCapacity(pod, resizes, wanted, present);
    const reached = new Map<string, ContainerAmounts>(resizes.map(({ id, from }) => [id, from]));
    const update = async (part: Part): Promise<void> => {
      for (const resize of inOrder(resizes, part)) {
        const before = reached.get(resize.id) ?? resize.from;
        const { to } = resize;
        const next =
          part === 'memory'
            ? { ...before, memoryLimitBytes: to.memoryLimitBytes, memoryRequestBytes: to.memoryRequestBytes }
            : { ...before, cpuLimitMilli: to.cpuLimitMilli, cpuRequestMilli: to.cpuRequestMilli };
        const resources = containerResources(pod, resize.container, this.#deps.rules, next);
        await this.#deps.cri.updateContainerResources(resize.id, resources);
        this.#deps.limitFiles.resize({ podUid: podUid(pod), name: resize.container.name }, resources);
        reached.set(resize.id, next);
        this.#deps.cache.inspectAgain(resize.id);
        await done(resize, next);
      }
    };
    await this.#around(pod, wanted, present, ['memoryBytes'], async () => update('memory'));
    await cgroups.throttle(pod);
    await this.#around(pod, wanted, present, ['cpuQuotaUs', 'cpuShares'], async () => update('cpu'));
  }

  /** Runs `work` after increasing the pod's limits and before decreasing them. */
  async #around(
    pod: Pod,
    wanted: ReadableLimits,
    present: ReadableLimits,
    names: readonly (keyof ReadableLimits)[],
    work: () => Promise<void>,
  ): Promise<void> {
    const growing = names.filter((name) => size(wanted[name]) > size(present[name]));
    const shrinking = names.filter((name) => size(wanted[name]) < size(present[name])).reverse();
    for (const name of growing) await this.#deps.cgroups.set(pod, { [name]: wanted[name] });
    await work();
    for (const name of shrinking) await this.#deps.cgroups.set(pod, { [name]: wanted[name] });
  }

  /** Throws if a new memory limit is below the current usage: the kernel would kill processes or reject it. */
  async #assertCapacity(
    pod: Pod,
    resizes: readonly ContainerResize[],
    wanted: ReadableLimits,
    present: ReadableLimits,
  ): Promise<void> {
    const shrinking = resizes.filter(({ from, to }) => size(to.memoryLimitBytes) < size(from.memoryLimitBytes));
    const podShrinks = size(wanted.memoryBytes) < size(present.memoryBytes);
    if (shrinking.length === 0 && !podShrinks) return;
    const problems: string[] = [];
    if (podShrinks) {
      const { memoryBytes: used } = await this.#deps.cgroups.usage(pod);
      if (used >= wanted.memoryBytes)
        problems.push(`attempting to set pod memory limit (${wanted.memoryBytes}) below current usage (${used})`);
    }
    const stats = shrinking.length === 0 ? [] : await this.#deps.cri.listContainerStats({ [podUidLabel]: podUid(pod) });
    for (const { container, id, to } of shrinking) {
      // Without cgroups, the runtime reports the host's usage. But only it can measure a container in a VM.
      const used =
        (await this.#deps.cgroups.usage(pod, id).catch(() => undefined))?.memoryBytes ??
        stats.find(({ containerId }) => containerId === id)?.usageBytes;
      if (used === undefined) problems.push(`missing container "${container.name}" memory usage`);
      else if (used >= to.memoryLimitBytes)
        problems.push(
          `attempting to set container "${container.name}" memory limit (${to.memoryLimitBytes}) below current usage (${used})`,
        );
    }
    if (problems.length > 0)
      throw new Error(
        `cannot decrease memory limits: ${problems.length === 1 ? problems[0] : `[${problems.join(', ')}]`}`,
      );
  }
}
