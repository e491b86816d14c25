// Gives fast-check a fixed seed, so that a property does not fail by chance. SEED selects other inputs.
// The factory runs only in the test files that import the package.
jest.doMock('fast-check', () => {
  const fastCheck = jest.requireActual('fast-check');
  fastCheck.configureGlobal({ seed: Number(process.env.SEED ?? 1) });
  return fastCheck;
});
