// SPDX-License-Identifier: Apache-2.0
// Sets a variable of the environment for a part of a test.
#pragma once

#include <cstdlib>
#include <string>

namespace bank {

class variable {
 public:
  variable(const char* name, const std::string& value) : name_(name) {
    setenv(name, value.c_str(), 1);
  }
  variable(const variable&) = delete;
  variable& operator=(const variable&) = delete;
  ~variable() { unsetenv(name_); }

 private:
  const char* name_;
};

}  // namespace bank
