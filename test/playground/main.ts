/**
 * Types public tutorials and exercises into the playground's terminal, in virtual time, and reports how many work.
 *
 *   npx tsx test/playground/main.ts basics WEBSITE      # a checkout of github.com/kubernetes/website
 *   npx tsx test/playground/main.ts reference WEBSITE
 *   npx tsx test/playground/main.ts ckad EXERCISES      # a checkout of github.com/dgkanatsios/CKAD-exercises
 *
 * With --verbose it prints every command and its output. It exits with 1 if a suite misses its target.
 */
import { setMaxListeners } from 'node:events';
import { TestPlayground } from '../../pkg/embedded/terminal/testing/test-terminal.ts';
import { ckad } from './ckad.ts';
import { runExercise } from './run-exercise.ts';
import { basics, reference } from './website.ts';

async function main([name, directory, flag]: readonly string[]): Promise<number> {
  const suite = [basics, reference, ckad].find((one) => one.name === name);
  if (suite === undefined || directory === undefined) {
    process.stderr.write('usage: main.ts basics|reference|ckad DIRECTORY [--verbose]\n');
    return 2;
  }
  setMaxListeners(0);
  let [passed, total] = [0, 0];
  for (const group of suite.load(directory)) {
    const playground = await TestPlayground.start();
    const terminal = playground.open();
    for (const exercise of group) {
      const { problems, transcript } = await runExercise(playground, terminal, exercise, suite.adaptations);
      total++;
      if (problems.length === 0) passed++;
      else
        process.stdout.write(`FAIL ${exercise.title.slice(0, 100)}\n${problems.map((one) => `  ${one}\n`).join('')}`);
      if (flag === '--verbose') process.stdout.write(`### ${exercise.title}\n${transcript}\n`);
    }
    terminal.session.close();
    await playground.plane.stop();
  }
  process.stdout.write(`${suite.name}: ${passed} of ${total} (${Math.floor((100 * passed) / total)} %)\n`);
  return total > 0 && passed >= suite.target * total ? 0 : 1;
}

void main(process.argv.slice(2)).then((code) => (process.exitCode = code));
