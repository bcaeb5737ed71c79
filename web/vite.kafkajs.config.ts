import { defineConfig } from 'vite';
import { aliases } from './src/public/kafkajs.aliases.js';

/** A page with kafkajs in it, for browser tests only. */
export default defineConfig({
  root: 'test/browser/kafkajs',
  base: './',
  resolve: { alias: aliases },
  build: {
    outDir: '../../../dist-kafkajs',
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
  },
  worker: { format: 'es' },
});
