"""The modules that several subjects of the system tests share. The benchmarks and other test suites use them too."""
