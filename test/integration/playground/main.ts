/**
 * Types public tutorials and exercises into the playground's terminal, and reports how many work.
 *
 *   node test/integration/playground/main.ts basics WEBSITE      # a checkout of github.com/kubernetes/website
 *   node test/integration/playground/main.ts reference WEBSITE
 *   node test/integration/playground/main.ts ckad EXERCISES      # a checkout of github.com/dgkanatsios/CKAD-exercises
 *
 * By default the playground runs in this process, in virtual time. With --browser it runs in Chromium, after
 * `make playground-site`. With --verbose it prints every command and its output.
 * It exits with 1 if a suite misses its target.
 */
import { setMaxListeners } from 'node:events';
import { startInBrowser } from './browser-playground.ts';
import { ckad } from './ckad.ts';
import { startInProcess } from './playground.ts';
import { runExercise } from './run-exercise.ts';
import { basics, reference } from './website.ts';

async function main([name, directory, ...flags]: readonly string[]): Promise<number> {
  const suite = [basics, reference, ckad].find((one) => one.name === name);
  if (suite === undefined || directory === undefined || flags.some((flag) => !/^--(browser|verbose)$/.test(flag))) {
    process.stderr.write('usage: main.ts basics|reference|ckad DIRECTORY [--browser] [--verbose]\n');
    return 2;
  }
  setMaxListeners(0);
  let [passed, total] = [0, 0];
  for (const group of suite.load(directory)) {
    const playground = await (flags.includes('--browser') ? startInBrowser() : startInProcess());
    const terminal = await playground.openShell();
    for (const exercise of group) {
      const { problems, transcript } = await runExercise(playground, terminal, exercise, suite.adaptations);
      total++;
      if (problems.length === 0) passed++;
      else
        process.stdout.write(`FAIL ${exercise.title.slice(0, 100)}\n${problems.map((one) => `  ${one}\n`).join('')}`);
      if (flags.includes('--verbose')) process.stdout.write(`### ${exercise.title}\n${transcript}\n`);
    }
    await playground.stop();
  }
  process.stdout.write(`${suite.name}: ${passed} of ${total} (${Math.floor((100 * passed) / total)} %)\n`);
  return total > 0 && passed >= suite.target * total ? 0 : 1;
}

void main(process.argv.slice(2)).then((code) => (process.exitCode = code));
