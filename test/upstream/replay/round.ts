import type { Turn } from './recording.ts';
import type { ReplayResult, ScenarioResult } from './results.ts';

export type Print = (line: string) => void;

/** `answered` is the recording with the responses of this run, or undefined if some are missing. */
export interface Played<T> {
  readonly result: ScenarioResult;
  readonly answered: T | undefined;
}

/** All recordings of one kind, in their own order. */
export interface Round<T> {
  readonly replay: ReplayResult;
  readonly answered: readonly T[];
}

/** The number of concurrent scenarios. They spend most of their time waiting. */
const concurrency = 8;

/** Replays each recording once. One that depends on a controller's timing must wait for it, or be marked `serial`. */
export async function playRound<Item extends Turn & { readonly name: string }, T>(
  mode: string,
  items: readonly Item[],
  print: Print,
  play: (item: Item) => Promise<Played<T>>,
): Promise<Round<T>> {
  const played = new Map<Item, Played<T>>();
  await inTurn(items, concurrency, async (item) => void played.set(item, await play(item)));
  const all = items.flatMap((item) => played.get(item) ?? []);
  const agreeing = all.filter(({ result }) => result.ok);
  if (items.length > 0) print(`${mode}: ${agreeing.length} of ${items.length} scenarios agree`);
  return {
    replay: { mode, results: all.map(({ result }) => result) },
    answered: all.flatMap(({ answered }) => answered ?? []),
  };
}

/** Runs the concurrent recordings, then the serial ones, then the late ones. */
async function inTurn<Item extends Turn>(
  items: readonly Item[],
  atOnce: number,
  play: (item: Item) => Promise<void>,
): Promise<void> {
  const turns = [
    { atOnce, items: items.filter(({ serial, late }) => serial !== true && late !== true) },
    { atOnce: 1, items: items.filter(({ serial }) => serial === true) },
    { atOnce, items: items.filter(({ serial, late }) => serial !== true && late === true) },
  ];
  for (const turn of turns) {
    const waiting = [...turn.items];
    const playWaiting = async (): Promise<void> => {
      for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) await play(item);
    };
    await Promise.all(Array.from({ length: turn.atOnce }, playWaiting));
  }
}
