import { setVariable } from './set-variable.ts';

test("a variable is set in the syntax of the platform's shell", () => {
  expect(setVariable('KUBECONFIG', '/a b/config', 'darwin')).toBe("export KUBECONFIG='/a b/config'");
  expect(setVariable('KUBECONFIG', "C:\\O'Neil\\$x", 'win32')).toBe("$env:KUBECONFIG = 'C:\\O''Neil\\$x'");
});
