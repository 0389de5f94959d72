/** Runs all transport benchmarks in sequence. */
await import('./tcp.ts');
await import('./websocket.ts');
await import('./nats.ts');
