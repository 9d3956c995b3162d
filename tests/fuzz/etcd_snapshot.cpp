// SPDX-License-Identifier: Apache-2.0
// A `snapshot.db` of etcd, as an import reads it.
#include "tests/fuzz/target.hpp"
#include "tools/cli/import/snapshot_source.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto source =
      atomix::tools::etcd_import::read_snapshot(atomix::fuzz::text_of(data, size), nullptr);
  if (!source.ok()) return 0;
  auto& from = **source;
  std::string last_key;
  std::uint64_t keys = 0;
  for (auto page = from.next_page(); !page.value().empty(); page = from.next_page()) {
    for (const auto& each : *page) {
      ATOMIX_CHECK(each.key() > last_key, "the keys of a snapshot come in order");
      ATOMIX_CHECK(each.mod_revision() <= from.revision(), "no key is newer than its snapshot");
      last_key = each.key();
      ++keys;
    }
  }
  ATOMIX_CHECK(keys == from.key_count(), "the pages of a snapshot have all its keys");
  return 0;
}
