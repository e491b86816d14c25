// Jest ignores `testTimeout` in a project.
jest.setTimeout(testTimeoutMs);
