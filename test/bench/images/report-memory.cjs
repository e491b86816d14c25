// Preloaded into the CLI. Writes its peak resident memory, in MB, to BENCH_MEMORY_FILE when it exits.
const { writeFileSync } = require('node:fs');

delete process.env.NODE_OPTIONS;
process.on('exit', () => writeFileSync(process.env.BENCH_MEMORY_FILE, `${process.resourceUsage().maxRSS / 1000}`));
