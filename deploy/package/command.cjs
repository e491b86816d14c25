#!/usr/bin/env node
// The coxswain command of the npm package.
const path = require('node:path');
require(path.join(require('./unpack.cjs').installation(), 'dist/coxswain/start.cjs'));
