// SPDX-License-Identifier: Apache-2.0
#include "instrumentation/probe.hpp"

#ifdef ATOMIX_SIMULATION

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

thread_local probe_counts present_counts{};
thread_local probe_listener* present_probe_listener = nullptr;

#define ATOMIX_PROBE_TEXTS(name, description) {#name, description},
constexpr std::pair<const char*, const char*> probe_texts[] = {ATOMIX_PROBES(ATOMIX_PROBE_TEXTS)};
#undef ATOMIX_PROBE_TEXTS

}  // namespace

probe_listener* listen_to_probes(probe_listener* listener) {
  return std::exchange(present_probe_listener, listener);
}

void sometimes(probe what) {
  ++present_counts[static_cast<std::size_t>(what)];
  if (present_probe_listener != nullptr) present_probe_listener->reached(what);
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

uncounted::uncounted() : before_(present_counts), listener_(listen_to_probes(nullptr)) {}
uncounted::~uncounted() {
  present_counts = before_;
  listen_to_probes(listener_);
}

}  // namespace atomix

#endif
