import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/unit/**/*.test.ts'],
    environment: 'node',
    // They run beside a build of the core, which may keep them from a processor for seconds.
    testTimeout: 60_000,
    expect: { poll: { timeout: 30_000 } },
  },
});
