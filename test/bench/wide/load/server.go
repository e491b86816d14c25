package main

import (
	"encoding/json"
	"io"
	"math/rand"
	"net/http"
	"strconv"
)

const megabyte = 1 << 20

// Random bytes, so that no path gains from compression.
var payload = make([]byte, megabyte)

func init() {
	rand.New(rand.NewSource(1)).Read(payload)
	http.HandleFunc("/", respondWithBodySize)
	http.HandleFunc("/data", respondWithData)
	http.HandleFunc("/validate", admissionWebhook(""))
	http.HandleFunc("/mutate", admissionWebhook(`[{"op":"add","path":"/metadata/annotations","value":{"seen":"yes"}}]`))
}

func writeMegabytes(writer io.Writer, count int) {
	for index := 0; index < count; index++ {
		if _, err := writer.Write(payload); err != nil {
			return
		}
	}
}

func respondWithBodySize(writer http.ResponseWriter, request *http.Request) {
	bytes, _ := io.Copy(io.Discard, request.Body)
	json.NewEncoder(writer).Encode(map[string]int64{"bytes": bytes})
}

func respondWithData(writer http.ResponseWriter, request *http.Request) {
	count, _ := strconv.Atoi(request.URL.Query().Get("megabytes"))
	writer.Header().Set("Content-Length", strconv.Itoa(count*megabyte))
	writeMegabytes(writer, count)
}

// admissionWebhook allows every request, and applies the JSON patch unless it is empty.
func admissionWebhook(patch string) http.HandlerFunc {
	return func(writer http.ResponseWriter, request *http.Request) {
		var review struct{ Request struct{ UID string } }
		json.NewDecoder(request.Body).Decode(&review)
		response := map[string]any{"uid": review.Request.UID, "allowed": true}
		if patch != "" {
			response["patchType"] = "JSONPatch"
			response["patch"] = []byte(patch)
		}
		writer.Header().Set("Content-Type", "application/json")
		json.NewEncoder(writer).Encode(map[string]any{
			"apiVersion": "admission.k8s.io/v1",
			"kind":       "AdmissionReview",
			"response":   response,
		})
	}
}

func serve(address string) {
	check(http.ListenAndServe(address, nil))
}

func serveTLS(address, certificateFile, keyFile string) {
	check(http.ListenAndServeTLS(address, certificateFile, keyFile, nil))
}
