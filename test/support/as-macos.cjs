// With "node --require", Coxswain behaves as on macOS, where every command chooses the docker driver.
Object.defineProperty(process, 'platform', { value: 'darwin' });
