import { type Figures, print, printFigures } from './report.ts';

export interface Side {
  readonly name: string;
  /** Measures one round. The first has the number 1. */
  readonly measure: (number: number) => Promise<Figures>;
}

const roundCount = Number(process.env['BENCH_ROUNDS'] ?? 5);

/**
 * Measures all sides in each round, so that a change of the host's speed affects them alike. Prints a table for each of
 * `sides`, with its ratios to the baselines.
 */
export async function compareSides(sides: readonly Side[], baselines: readonly Side[]): Promise<void> {
  const everySide = [...sides, ...baselines];
  const results = new Map(everySide.map((side): [Side, Figures[]] => [side, []]));
  for (let number = 1; number <= roundCount; number++) {
    for (const side of number % 2 === 1 ? everySide : everySide.toReversed()) {
      print(`\nRound ${number} of ${side.name}`);
      const figures = await side.measure(number);
      print(JSON.stringify(figures, (_, value: unknown) => (typeof value === 'number' ? +value.toFixed(2) : value)));
      results.get(side)?.push(figures);
    }
  }
  for (const side of sides) {
    printFigures(new Map([side, ...baselines].map((column) => [column.name, results.get(column) ?? []])));
  }
}
