// SPDX-License-Identifier: Apache-2.0
// Runs one C++ example of the documents against a cluster. With `closed`, its client is closed
// first, so that every call fails.
#include <cstdio>
#include <iostream>
#include <string>
#include <vector>

#include "tests/docs/example_run.hpp"

void atomix::documents::example_run::note(const char* variable, const absl::Status& result) {
  std::printf("%s: %s\n", variable, result.ToString().c_str());
}

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const atomix::documents::example_table examples = atomix::documents::examples();
  if (arguments.size() != 3 || !examples.contains(arguments[0])) {
    std::cerr << "Usage: document_examples EXAMPLE SERVERS open|closed\nExamples:\n";
    for (const auto& example : examples)
      std::cerr << "  " << example.first << "\n";
    return 2;
  }
  atomix::documents::example_run run{arguments[1], arguments[2] == "closed"};
  examples.at(arguments[0])(run);
  return 0;
}
