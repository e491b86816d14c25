/** Turns a seed into a sequence. */
import { must } from '../../../../pkg/base/assert.ts';
import { kubernetesVersions } from '../../../../pkg/base/kubernetes-version.ts';
import { randomInt, SeededRandom } from '../../../../pkg/base/random.ts';
import { initialModel, type Model, modelAfter, usableCheckpoint } from './model.ts';
import { type FormerRelease, places } from './places.ts';
import { type Change, imageNames, type Sequence, type Setup, type Step } from './sequence.ts';

export interface DrawOptions {
  readonly length: number;
  /** Half of the sequences upgrade from one of these. */
  readonly releases: readonly FormerRelease[];
  /** The share of the sequences that run on a quick cluster. */
  readonly quickShare?: number;
  /** Draws only what one quick node in a container can do. */
  readonly isContainer?: boolean;
}

type DrawnKind = Exclude<Step['kind'], 'upgrade'>;

const workersMax = 2;
const checkpointNames = ['first', 'second'];
const versions = kubernetesVersions.slice(-3);

class Dice extends SeededRandom {
  chance(probability: number): boolean {
    return this.next() < probability;
  }

  pick<const T>(items: readonly T[]): T {
    return must(items[randomInt(this, 0, items.length)], 'there is a choice');
  }
}

function drawSetup(dice: Dice, release: Model['release'], quickShare: number): Setup {
  const exemptions = release === 'current' ? (['workload'] as const) : [];
  return {
    isQuick: dice.chance(quickShare),
    workers: dice.pick([0, 0, 1]),
    version: dice.pick(versions),
    hasFastTimers: dice.chance(0.5),
    hasIngress: dice.chance(release === 'current' ? 0.2 : 0.6),
    exemptBy: dice.pick(['pod', 'namespace', ...exemptions]),
  };
}

/** Favors the order in which a rollback has something to restore, and something to undo. */
function weights(model: Model, previous: Step | undefined): Readonly<Record<DrawnKind, number>> {
  const canRollBack = checkpointNames.some((name) => usableCheckpoint(model, name) !== undefined);
  const isAtCheckpoint = previous?.kind === 'checkpoint' || previous?.kind === 'rollback';
  const common = { 'change-files': previous?.kind === 'change-files' ? 2 : 9, 'set-object': 2, load: 2 };
  // Releases 2.5.0 and 3.0.0 have faults of their own, so they only prepare the cluster.
  const ifCurrent = model.release === 'current' ? 1 : 0;
  return {
    ...common,
    checkpoint: canRollBack ? 1.5 : 12,
    rollback: ifCurrent * (canRollBack && !isAtCheckpoint ? 14 : 0.7),
    'delete-checkpoint': ifCurrent * 0.5 * Object.keys(model.checkpoints).length,
    'restart-container': ifCurrent,
    'replace-pod': ifCurrent,
    'stop-and-start': ifCurrent * 2,
    'save-and-restore': ifCurrent,
    fork: ifCurrent,
    'add-worker': model.workers < workersMax ? ifCurrent : 0,
    'change-version': ifCurrent,
  };
}

const containerWeights = {
  'delete-checkpoint': 0,
  fork: 0,
  'save-and-restore': 2,
  'add-worker': 0,
  'change-version': 0,
};

function drawKind(dice: Dice, weightByKind: Readonly<Record<DrawnKind, number>>): DrawnKind {
  const entries = Object.entries(weightByKind) as [DrawnKind, number][];
  let rest = dice.next() * entries.reduce((sum, [, weight]) => sum + weight, 0);
  for (const [kind, weight] of entries) {
    rest -= weight;
    if (rest < 0) return kind;
  }
  return 'change-files';
}

function drawChange(dice: Dice, text: string): Change {
  const owner = dice.pick(['0:0', '7:8', '999:999']);
  const action = dice.pick(['write', 'write', 'remove', 'chmod']);
  switch (action) {
    case 'write':
      return {
        action,
        file: dice.pick(['a', 'b', 'sub/c', 'sub/d']),
        text,
        owner,
        mode: dice.pick(['600', '644', '4755']),
      };
    case 'remove':
      return { action, file: dice.pick(['a', 'b', 'sub']) };
    case 'chmod':
      return { action, owner, mode: dice.pick(['700', '750', '777']) };
  }
}

function drawPlaces(dice: Dice, model: Model): readonly string[] {
  const hasVisitor = model.release === 'current' && dice.chance(0.5);
  const selected = places.filter(({ writer }) =>
    writer === 'visitor' ? hasVisitor && dice.chance(0.5) : dice.chance(0.8),
  );
  return selected.map(({ name }) => name);
}

function drawStep(dice: Dice, setup: Setup, model: Model, kind: DrawnKind): Step {
  // All texts have the same length, so that a file's size does not show a change.
  const text = String(model.stepNumber + 1).padStart(5, '0');
  const kill = model.release === 'current' && dice.chance(0.15) ? drawKill(dice) : {};
  switch (kind) {
    case 'change-files':
      return { kind, places: drawPlaces(dice, model), changes: [drawChange(dice, text), drawChange(dice, text)] };
    case 'set-object':
      return { kind, name: dice.pick(['a', 'b']), value: dice.chance(0.7) ? text : null };
    case 'restart-container':
    case 'replace-pod':
      return { kind, workload: dice.pick(['db', 'db', 'web']) };
    case 'load':
      return { kind, image: dice.pick(imageNames), build: text, ...kill };
    case 'checkpoint':
      return { kind, name: dice.pick(checkpointNames), ...kill };
    case 'rollback': {
      const usable = checkpointNames.filter((name) => usableCheckpoint(model, name) !== undefined);
      return { kind, name: dice.pick(usable.length > 0 ? usable : checkpointNames), ...kill };
    }
    case 'delete-checkpoint':
      return { kind, name: dice.pick(Object.keys(model.checkpoints)) };
    case 'stop-and-start':
      // A quick cluster that is powered off can lose the objects of its last seconds.
      return { kind, ...(!setup.isQuick && dice.chance(0.4) && { isForced: true }), ...kill };
    case 'change-version': {
      const position = versions.indexOf(model.version);
      return { kind, version: dice.pick(versions.filter((_, other) => Math.abs(other - position) === 1)), ...kill };
    }
    default:
      return { kind, ...kill };
  }
}

function drawKill(dice: Dice): { readonly killAt: number } {
  return { killAt: randomInt(dice, 15, 95) / 100 };
}

export function drawSequence(seed: number, options: DrawOptions): Sequence {
  const { length, releases, quickShare = 0.6, isContainer = false } = options;
  const dice = new Dice(seed);
  const release = releases.length > 0 && dice.chance(0.5) ? dice.pick(releases) : 'current';
  const stepsBeforeUpgrade = Math.min(randomInt(dice, 2, 6), length - 1);
  const setup = { ...drawSetup(dice, release, quickShare), ...(isContainer && { isQuick: true, workers: 0 }) };
  const steps: Step[] = [];
  let model = initialModel(setup, release);
  while (steps.length < length) {
    const step: Step =
      model.release !== 'current' && steps.length === stepsBeforeUpgrade
        ? { kind: 'upgrade', from: model.release, ...(dice.chance(0.25) && drawKill(dice)) }
        : drawStep(
            dice,
            setup,
            model,
            steps.length === 0
              ? 'change-files'
              : drawKind(dice, { ...weights(model, steps.at(-1)), ...(isContainer && containerWeights) }),
          );
    steps.push(step);
    model = modelAfter(model, step);
  }
  return { setup, steps };
}
