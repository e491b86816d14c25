// Switches on the mutation that MUTATION names. Without one, it notes which tests reach each mutation.
const { appendFileSync } = require('node:fs');

const active = Number(process.env.MUTATION);
const reached = new Set();

beforeEach(() => reached.clear());

globalThis.isMutated = (index) => {
  if (Number.isNaN(active) && !reached.has(index)) {
    const { testPath, currentTestName = '' } = expect.getState();
    appendFileSync('/mnt/.cache/reached', `${index} ${testPath} ${currentTestName}\n`);
    reached.add(index);
  }
  return index === active;
};
