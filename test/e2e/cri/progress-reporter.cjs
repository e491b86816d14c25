/** Prints each test when it finishes. The default reporter prints nothing until the whole file has finished. */
module.exports = class ProgressReporter {
  onTestCaseResult(_test, { status, fullName, duration, failureMessages }) {
    process.stderr.write(`${status === 'passed' ? 'ok    ' : status} ${fullName} (${duration ?? 0} ms)\n`);
    for (const message of failureMessages) process.stderr.write(`${message.split('\n').slice(0, 25).join('\n')}\n`);
  }
};
