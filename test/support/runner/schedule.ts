import type { Stage } from './stage.ts';

/**
 * Calls `run` for each stage, with as many at once as their `sharing` allows on this number of cores. Returns the
 * results in the order of the stages.
 */
export async function schedule<S extends Pick<Stage, 'name' | 'sharing' | 'preparedBy'>, R>(
  stages: readonly S[],
  cores: number,
  run: (stage: S) => Promise<R>,
): Promise<R[]> {
  const results: Promise<R>[] = [];
  const foreground = new Set<Promise<R>>();
  let background: Promise<unknown> = Promise.resolve();
  for (const stage of stages) {
    const prepared = Promise.all(results.filter((_, index) => stage.preparedBy?.includes(stages[index]?.name ?? '')));
    if (stage.sharing === 'background') {
      const result = Promise.all([background, prepared]).then(() => run(stage));
      results.push(result);
      background = result;
      continue;
    }
    await prepared;
    if (stage.sharing === 'none') await background;
    while (foreground.size >= (stage.sharing === 'core' ? cores : 1)) await Promise.race(foreground);
    const result: Promise<R> = run(stage).finally(() => foreground.delete(result));
    results.push(result);
    foreground.add(result);
    if (stage.sharing !== 'core') await result;
  }
  return Promise.all(results);
}
