// Switches on the mutations that the plan names for a test file, and logs the file's outcome. See confined-copy.ts.
const { appendFileSync } = require('node:fs');
const path = require('node:path');
const Environment = require('../../support/runner/environment.cjs');

const plan = require(path.resolve('.cache/plan.json'));

/** Transcripts are independent of each other. Other tests might fail without those before them. */
const isTranscript = (test) => /^[\w-]+\.txt$/.test(test.name);

module.exports = class extends Environment {
  #trial;
  #startMs = performance.now();
  #hasFinished = false;
  #failure;
  #transcript = '';
  #reached = { '': new Set() };

  constructor(config, context) {
    super(config, context);
    this.#trial = plan.find(({ file }) => path.resolve(file) === context.testPath);
    const active = new Set(this.#trial.mutations);
    this.global.isMutated = (id) => {
      this.#reached[this.#transcript].add(id);
      return active.has(id);
    };
  }

  handleTestEvent({ name, test, error }) {
    if (name === 'test_start') {
      this.#transcript = isTranscript(test) ? test.name : '';
      this.#reached[this.#transcript] ??= new Set();
      if (this.#trial.transcripts?.includes(test.name) === false) test.mode = 'skip';
    } else if (name === 'run_finish') {
      this.#hasFinished = true;
    } else if (['test_fn_failure', 'hook_failure', 'error'].includes(name)) {
      this.#failure ??= `${test?.name ?? name}: ${String(error).slice(0, 300)}`;
      if (this.#trial.mutations.length > 0) this.#logOutcome();
    }
  }

  async teardown() {
    if (!this.#hasFinished) this.#failure ??= 'the file did not load';
    await super.teardown();
    this.#logOutcome();
  }

  #logOutcome() {
    const outcome = {
      file: this.#trial.file,
      failure: this.#failure,
      elapsedMs: Math.round(performance.now() - this.#startMs),
      reached: Object.fromEntries(Object.entries(this.#reached).map(([name, ids]) => [name, [...ids]])),
    };
    appendFileSync('/mnt/.cache/outcomes.jsonl', `${JSON.stringify(outcome)}\n`);
    // What a mutation has left behind could fail the next file.
    if (this.#failure !== undefined && this.#trial.mutations.length > 0) process.exit(1);
  }
};
