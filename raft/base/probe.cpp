// SPDX-License-Identifier: Apache-2.0
#include "raft/base/probe.hpp"

#ifdef ATOMIX_SIMULATION

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

thread_local probe_counts present_counts{};

#define ATOMIX_PROBE_TEXTS(name, description) {#name, description},
constexpr std::pair<const char*, const char*> probe_texts[] = {ATOMIX_PROBES(ATOMIX_PROBE_TEXTS)};
#undef ATOMIX_PROBE_TEXTS

}  // namespace

void sometimes(probe what) {
  ++present_counts[static_cast<std::size_t>(what)];
}

probe_counts take_probes() {
  return std::exchange(present_counts, {});
}

std::string probe_name(std::size_t index) {
  std::string name = probe_texts[index].first;
  std::replace(name.begin(), name.end(), '_', '-');
  return name;
}

const char* probe_description(std::size_t index) {
  return probe_texts[index].second;
}

uncounted::uncounted() : before_(present_counts) {}
uncounted::~uncounted() {
  present_counts = before_;
}

}  // namespace atomix

#endif
