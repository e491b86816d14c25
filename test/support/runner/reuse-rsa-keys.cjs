// Lets the test files of one run share their RSA keys, because generating one takes a third of a second.
//
// The first key that a file generates is the same in every file, and so is the second. No file gets a key twice.
// Processes that a test starts generate their own keys.
const crypto = require('node:crypto');
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const path = require('node:path');
const { promisify } = require('node:util');

const directory = path.join(process.env.COXSWAIN_TEST_HOME, 'rsa-keys');
const { generateKeyPairSync } = crypto;
const generateKeyPair = promisify(crypto.generateKeyPair);
let usedKeys = 0;

/** Returns the file for the next key, or undefined if these arguments ask for anything but a plain RSA-2048 key. */
function nextKeyFile(type, options) {
  if (type !== 'rsa' || options?.modulusLength !== 2048 || Object.keys(options).length > 1) return undefined;
  usedKeys++;
  return path.join(directory, `${usedKeys}.pem`);
}

function readKeys(file) {
  if (file === undefined || !existsSync(file)) return undefined;
  const privateKey = crypto.createPrivateKey(readFileSync(file));
  return { publicKey: crypto.createPublicKey(privateKey), privateKey };
}

function storeKeys(file, keys) {
  if (file === undefined) return keys;
  mkdirSync(directory, { recursive: true });
  // Another worker may read the file at any time.
  const partialFile = `${file}.${process.pid}`;
  writeFileSync(partialFile, keys.privateKey.export({ format: 'pem', type: 'pkcs1' }));
  renameSync(partialFile, file);
  return keys;
}

crypto.generateKeyPairSync = (type, options) => {
  const file = nextKeyFile(type, options);
  return readKeys(file) ?? storeKeys(file, generateKeyPairSync(type, options));
};

crypto.generateKeyPair[promisify.custom] = async (type, options) => {
  const file = nextKeyFile(type, options);
  return readKeys(file) ?? storeKeys(file, await generateKeyPair(type, options));
};

/** Starts again at the first key. Call it before each test file. */
function reuseRsaKeys() {
  usedKeys = 0;
}

module.exports = { reuseRsaKeys };
