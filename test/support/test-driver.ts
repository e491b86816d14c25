/** The driver of this test file's clusters. test/e2e/containers runs some files again with the docker driver. */
type TestDriver = 'namespaces' | 'docker';

let selectedDriver: TestDriver = 'namespaces';

export function testDriver(): TestDriver {
  return selectedDriver;
}

/** Call this before the tests are declared. */
export function selectTestDriver(driver: TestDriver): void {
  selectedDriver = driver;
}
