import { defineConfig } from 'vite';
import { aliases } from './src/public/kafkajs.aliases.js';
import { offline, SERVICE_WORKER } from './vite.offline.js';

/** The built folder is static with relative URLs, fit for any host and any path. */
export default defineConfig({
  root: 'playground',
  base: './',
  resolve: { alias: aliases },
  // Else each `process.env` becomes an empty object of its own, and kafkajs finds nothing of what was set for it.
  environments: { client: { keepProcessEnv: true } },
  plugins: [offline],
  build: {
    outDir: '../dist',
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    rolldownOptions: {
      input: ['playground/index.html', 'playground/offline.ts'],
      // A service worker serves what lies beside and below it, and is known by its name.
      output: { entryFileNames: ({ name }) => (name === 'offline' ? SERVICE_WORKER : 'assets/[name]-[hash].js') },
    },
  },
  worker: { format: 'es' },
});
