// Jest's module loader, with less repeated work. Jest reads every module again for each test file, and checks whether it
// has changed. Here the test files of one worker share the sources and their compiled forms.
const path = require('node:path');
const { default: JestRuntime } = require('jest-runtime');

const repository = path.resolve(__dirname, '../../..');
/** Tests can write and load other files. */
const sourceDirectories = ['cmd', 'node_modules', 'pkg', 'test'].map((name) => path.join(repository, name, path.sep));
const isSource = (file) => sourceDirectories.some((directory) => file.startsWith(directory));

/** Holds a value for each source file, and survives the end of a test file. */
class SourceCache extends Map {
  set(file, value) {
    return isSource(file) ? super.set(file, value) : this;
  }
  clear() {}
}

const texts = new SourceCache();
const transformed = new SourceCache();

function shareResults(transformer) {
  const transform = transformer.transform.bind(transformer);
  transformer.transform = (file, ...rest) => {
    if (transformed.has(file)) return transformed.get(file);
    const result = transform(file, ...rest);
    transformed.set(file, result);
    return result;
  };
}

module.exports = class Runtime extends JestRuntime {
  constructor(config, environment, resolver, transformer, ownTexts, coverage, testPath, globalConfig) {
    const shares = !globalConfig.watch && !globalConfig.watchAll && !globalConfig.collectCoverage;
    if (shares) shareResults(transformer);
    super(config, environment, resolver, transformer, shares ? texts : ownTexts, coverage, testPath, globalConfig);
  }

  /**
   * Gives fast-check a fixed seed, so that a property does not fail by chance. SEED selects other inputs. A mock could
   * do this too, but Jest resolves every import twice in a test file that has one.
   */
  requireModuleOrMock(from, name) {
    const exported = super.requireModuleOrMock(from, name);
    if (name === 'fast-check') {
      exported.configureGlobal({ seed: Number(process.env.SEED || 1), ...exported.readConfigureGlobal() });
    }
    return exported;
  }
};
