# Smoke tests of tools/benchmarks/run. tests/dev defines these functions.
atomix_smoke_test(benchmarks.bench_checker bench_checker)
atomix_smoke_test(benchmarks.bench_tables bench_tables Rows)

atomix_slow_smoke_test(benchmarks.full.bench_tables bench_tables RowsUnderFullLoad)
atomix_slow_smoke_test(benchmarks.full.compare_peers compare_peers)
atomix_slow_smoke_test(benchmarks.full.count_costs count_costs)
