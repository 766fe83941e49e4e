import { resolve } from 'node:path';

// The packages are installed two folders up.
export default { output: 'export', turbopack: { root: resolve('../..') } };
