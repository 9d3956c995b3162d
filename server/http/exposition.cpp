// SPDX-License-Identifier: Apache-2.0
#include "server/http/exposition.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_replace.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cmath>
#include <ctime>
#include <filesystem>
#include <fstream>

namespace atomix::server::http {

std::string label(const char* name, const std::string& value) {
  const auto escaped = absl::StrReplaceAll(value, {{"\\", "\\\\"}, {"\"", "\\\""}, {"\n", "\\n"}});
  return absl::StrCat(name, "=\"", escaped, "\"");
}

exposition& exposition::metric(const std::string& name, const char* help, const char* type) {
  name_ = name;
  if (type == nullptr) type = name.ends_with("_total") ? "counter" : "gauge";
  absl::StrAppend(&text_, "# HELP ", name, " ", help, "\n# TYPE ", name, " ", type, "\n");
  return *this;
}

void exposition::add_series(double value, const std::string& labels, const char* suffix) {
  const std::string digits = std::isinf(value) ? "+Inf" : absl::StrFormat("%.16g", value);
  absl::StrAppend(
      &text_, name_, suffix, labels.empty() ? "" : "{" + labels + "}", " ", digits, "\n");
}

void exposition::latencies(const char* name, const char* help, const latency_histogram& h) {
  metric(name, help, "histogram");
  const auto& bounds = latency_histogram::bounds_us;
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < h.counts.size(); ++i) {
    count += h.counts[i];
    const std::string bound =
        i < bounds.size() ? absl::StrCat(static_cast<double>(bounds[i]) / 1e6) : "+Inf";
    is(count, label("le", bound), "_bucket");
  }
  is(static_cast<double>(h.sum_us) / 1e6, {}, "_sum");
  is(count, {}, "_count");
}

void exposition::add_process() {
  long pages = 0;
  std::ifstream statm{"/proc/self/statm"};
  statm >> pages >> pages;  // the second number is the resident size
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  std::error_code ignored;
  metric("process_resident_memory_bytes", "Resident memory.").is(pages * ::sysconf(_SC_PAGESIZE));
  metric("process_cpu_seconds_total", "CPU time.")
      .is(static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
  metric("process_open_fds", "Open files.")
      .is(std::distance(std::filesystem::directory_iterator{"/proc/self/fd", ignored}, {}));
  metric("process_max_fds", "Limit of open files.").is(files.rlim_cur);
}

}  // namespace atomix::server::http
