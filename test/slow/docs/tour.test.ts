import { spawnSync } from 'node:child_process';
import { blockOf, repository } from '../../repository/docs/code-blocks.ts';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';

const tour = 'docs/development/tour.md';
const asRoot = process.getuid?.() === 0 ? test : test.skip;

asRoot(
  'the API server runs from source and stops at a breakpoint (needs root)',
  () => {
    const request = blockOf(tour, 'curl -k');
    // A private network and a tmpfs keep the tour's ports and files free.
    const script = `ip link set lo up; mkdir -p .cache/tour; mount -t tmpfs t .cache/tour
${blockOf(tour, 'node --inspect').replace(/ &$/gm, ' 2>> .cache/tour/log &')}
until grep -q 'bootstrap objects written' .cache/tour/log; do sleep 0.2; done
${request}
node test/repository/docs/stop-in-create.ts ${shellQuote(request)}
kill %1 %2
wait %1 %2
echo ended`;
    const flags = ['-m', '-n', '-p', '-f', '--kill-child', '--mount-proc', 'bash', '-euo', 'pipefail', '-c', script];
    const { stdout, stderr } = spawnSync('unshare', flags, { cwd: repository, encoding: 'utf8', timeout: 200_000 });
    expect(`${stdout}${stderr}`).toMatch(
      /"name": "tour-\w+"[^]*stopped at: const options = parseWriteOptions[^]*"name": "tour-\w+"[^]*ended/,
    );
  },
  240_000,
);
