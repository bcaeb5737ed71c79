import { defineConfig } from 'vite';
import { aliases } from './src/public/kafkajs.aliases.js';

/** The page over a fake cluster, for browser tests only. */
export default defineConfig({
  root: 'test/browser/fake',
  base: './',
  resolve: { alias: aliases },
  build: { outDir: '../../../dist-fake', emptyOutDir: true, target: 'es2022', modulePreload: { polyfill: false } },
});
